//! Keeps other web sites from using the control endpoint through the user's browser.

use std::net::IpAddr;

use axum::http::{HeaderMap, header};
use text::Diagnostic;

/// The hosts under which the endpoint is reached, besides `localhost` and the loopback addresses.
#[derive(Clone)]
pub(crate) struct OwnHosts {
    /// The address that the endpoint is bound to.
    pub address: IpAddr,
    pub names: Vec<String>,
}

/// Accepts a request only if `Host` names this endpoint, which defeats DNS rebinding, and `Origin` is absent or the page's
/// own.
pub(super) fn check(headers: &HeaderMap, own: &OwnHosts) -> Result<(), Diagnostic> {
    let mut hosts = headers.get_all(header::HOST).iter();
    let host = hosts.next().filter(|_| hosts.next().is_none()).and_then(|host| host.to_str().ok());
    let Some(host) = host.filter(|host| is_own_host(host, own)) else {
        let hint = "use the address that `netsplit serve` printed, or localhost; --allow-host NAME allows another name";
        return Err(Diagnostic::new("the Host header does not name this server", hint));
    };
    let own_origin = format!("http://{host}");
    if headers
        .get_all(header::ORIGIN)
        .iter()
        .any(|origin| !origin.as_bytes().eq_ignore_ascii_case(own_origin.as_bytes()))
    {
        let hint = "only the page at this address may send requests from a browser";
        return Err(Diagnostic::new("the Origin header names another site", hint));
    }
    Ok(())
}

/// Any port is accepted, so that the endpoint can be forwarded.
fn is_own_host(host: &str, OwnHosts { address, names }: &OwnHosts) -> bool {
    let name = host.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok()).map_or(host, |(name, _)| name);
    let ip = name.strip_prefix('[').and_then(|name| name.strip_suffix(']')).unwrap_or(name).parse::<IpAddr>();
    name.eq_ignore_ascii_case("localhost")
        || names.iter().any(|allowed| allowed.eq_ignore_ascii_case(name))
        || ip.is_ok_and(|ip| ip.is_loopback() || ip == *address || address.is_unspecified())
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    #[test]
    fn only_localhost_the_bound_address_and_allowed_names_are_own_hosts() {
        let own = |address: Ipv4Addr| OwnHosts { address: address.into(), names: vec!["netsplit".to_owned()] };
        let (loopback, any) = (&own(Ipv4Addr::LOCALHOST), &own(Ipv4Addr::UNSPECIFIED));
        for host in ["localhost", "LOCALHOST:80", "127.0.0.1:8080", "[::1]:8080", "[::1]", "Netsplit:8080"] {
            assert!(is_own_host(host, loopback), "{host}");
        }
        for host in [
            "",
            "example.com",
            "netsplit.example.com",
            "localhost.example.com:80",
            "127.0.0.1.example.com",
            "localhost:80@example.com",
        ] {
            assert!(!is_own_host(host, loopback) && !is_own_host(host, any), "{host}");
        }
        assert!(!is_own_host("192.0.2.1:80", loopback) && is_own_host("192.0.2.1:80", any));
    }
}
