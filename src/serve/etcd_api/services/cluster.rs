//! The Cluster service. A member that a client adds is one of the cluster's spare servers.

use etcd::relay::{Call, Header};
use etcd::store::{self, Request, ResponseBody};
use sim::{Health, NodeId};
use tonic::Status;

use crate::errors;
use crate::link::{Caller, Link};
use crate::members::{default_peer_url, is_valid_peer_url, member_id, member_name, response_header, server_of};
use crate::proto::cluster::{
    Member, MemberAddRequest, MemberAddResponse, MemberId, MemberListRequest, MemberUpdateRequest, MembersResponse,
};

const NO_SPARE: &str =
    "netsplit: the cluster has no spare server to add; start it with the option `spares` set to 1, 2 or 3";

pub async fn list(caller: &Caller, request: MemberListRequest) -> Result<MembersResponse, Status> {
    let call = if request.linearizable { Call::Store(Request::MemberList) } else { Call::LocalMemberList };
    call_for_members(caller, call).await
}

pub async fn add(caller: &Caller, request: MemberAddRequest) -> Result<MemberAddResponse, Status> {
    let MemberAddRequest { peer_urls, is_learner } = request;
    let current = check_peer_urls(caller, &peer_urls, None).await?;
    let server =
        choose_spare(&caller.link, &current, &peer_urls).ok_or_else(|| Status::failed_precondition(NO_SPARE))?;
    // Set first, because a change that times out may still be applied.
    caller.link.peer_urls.set(server, peer_urls.clone());
    let MembersResponse { header, members } =
        call_for_members(caller, Call::AddMember { member: server, is_learner }).await?;
    let member = Member { id: member_id(server), peer_urls, is_learner, ..Member::default() };
    Ok(MemberAddResponse { header, member: Some(member), members })
}

pub async fn remove(caller: &Caller, request: MemberId) -> Result<MembersResponse, Status> {
    call_for_members(caller, Call::RemoveMember(server_of(request.id))).await
}

pub async fn update(caller: &Caller, request: MemberUpdateRequest) -> Result<MembersResponse, Status> {
    let MemberUpdateRequest { id, peer_urls } = request;
    check_peer_urls(caller, &peer_urls, Some(id)).await?;
    let response = caller.request(Request::MemberUpdate(server_of(id))).await?;
    caller.link.peer_urls.set(server_of(id), peer_urls);
    members_response(&caller.link, response)
}

pub async fn promote(caller: &Caller, request: MemberId) -> Result<MembersResponse, Status> {
    call_for_members(caller, Call::Store(Request::MemberPromote(server_of(request.id)))).await
}

async fn call_for_members(caller: &Caller, call: Call) -> Result<MembersResponse, Status> {
    members_response(&caller.link, caller.call(call).await?)
}

/// Checks that the URLs are valid and that no member but `owner` has one of them. Returns the current members.
async fn check_peer_urls(caller: &Caller, urls: &[String], owner: Option<u64>) -> Result<Vec<Member>, Status> {
    if urls.is_empty() || !urls.iter().all(|url| is_valid_peer_url(url)) {
        return Err(errors::status(errors::BAD_MEMBER_URLS));
    }
    let members = call_for_members(caller, Call::LocalMemberList).await?.members;
    let mut taken = members.iter().filter(|member| Some(member.id) != owner).flat_map(|member| &member.peer_urls);
    if taken.any(|url| urls.contains(url)) {
        return Err(errors::status(etcd::errors::PEER_URL_EXISTS));
    }
    Ok(members)
}

/// Chooses among the servers that are not members: the one that a URL names, or else the first, preferably running.
fn choose_spare(link: &Link, members: &[Member], urls: &[String]) -> Option<NodeId> {
    let is_member = |server: &NodeId| members.iter().any(|member| member.id == member_id(*server));
    let spares = link.cluster.members().iter().copied().filter(|server| !is_member(server));
    spares.min_by_key(|server| (!urls.contains(&default_peer_url(*server)), link.cluster.health(*server) != Health::Up))
}

fn members_response(link: &Link, (header, body): (Header, ResponseBody)) -> Result<MembersResponse, Status> {
    let ResponseBody::Members(members) = body else { return Err(errors::unexpected_response()) };
    // The headers of this service have no revision.
    let header = response_header(Header { revision: 0, ..header });
    Ok(MembersResponse { header, members: members.iter().map(|member| describe_member(link, member)).collect() })
}

/// A member has a name and client URLs once it has started. The URL is the port of the asking application.
fn describe_member(link: &Link, &store::Member { id, is_learner, is_started }: &store::Member) -> Member {
    let mut member = Member { id: member_id(id), peer_urls: link.peer_urls.get(id), is_learner, ..Member::default() };
    if is_started {
        let endpoints = link.cluster.endpoints().iter();
        let own = endpoints.filter(|endpoint| (endpoint.member, endpoint.relay) == (id, link.relay));
        member.client_urls =
            own.map(|endpoint| format!("http://{}", link.cluster.advertised_address(endpoint))).collect();
        member.name = member_name(id);
    }
    member
}
