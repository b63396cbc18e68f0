//! Conversions between the API's messages and the model's.

use etcd::store::{Deletion, RangeResult, Request, ResponseBody, StoreError};
use tonic::Code;

use super::{from_json, to_json};
use crate::errors::{self, status};
use crate::members::{is_valid_peer_url, member_id, server_of};
use crate::proto::ResponseHeader;
use crate::services::kv::{range_request, response_op, txn_request};

#[test]
fn a_kubernetes_txn_converts_to_a_store_request() {
    let request = from_json(
        r#"{"compare":[{"key":"eA==","target":"MOD","mod_revision":4}],
            "success":[{"request_put":{"key":"eA==","value":"MQ==","lease":3}}],
            "failure":[{"request_range":{"key":"YS8=","range_end":"YTA=","revision":-1,"limit":-1}}]}"#,
    );
    assert_eq!(
        txn_request(request).ok(),
        Request::parse("txn mod x = 4 then put x 1 --lease=3 else get a/ --prefix --rev=-1").ok()
    );
}

#[test]
fn unknown_enum_values_and_empty_operations_are_refused() {
    for text in [r#"{"key":"eA==","sort_order":3}"#, r#"{"key":"eA==","sort_target":-1}"#] {
        assert_eq!(range_request(from_json(text)).expect_err(text).message(), errors::INVALID_SORT_OPTION);
    }
    for text in [
        r#"{"compare":[{"key":"eA==","result":4}]}"#,
        r#"{"compare":[{"key":"eA==","target":5}]}"#,
        r#"{"success":[{}]}"#,
    ] {
        assert_eq!(txn_request(from_json(text)).expect_err(text).code(), Code::InvalidArgument);
    }
}

#[test]
fn the_first_invalid_part_of_a_txn_decides_the_error() {
    let put = r#"{"request_put":{"key":"eA==","lease":1,"ignore_lease":true}}"#;
    for (text, expected) in [
        (format!(r#"{{"success":[{put},{{}}]}}"#), StoreError::LeaseProvided),
        (format!(r#"{{"success":[{{}},{put}]}}"#), StoreError::KeyNotFound),
        (
            format!(r#"{{"success":[{{"request_txn":{{"failure":[{put}]}}}}],"failure":[{{}}]}}"#),
            StoreError::LeaseProvided,
        ),
        (format!(r#"{{"success":[{}]}}"#, ["{}"; 129].join(",")), StoreError::TooManyOps),
        (r#"{"compare":[{}],"success":[{}]}"#.to_owned(), StoreError::EmptyKey),
        (r#"{"success":[{"request_range":{"sort_order":3}}]}"#.to_owned(), StoreError::EmptyKey),
    ] {
        assert_eq!(txn_request(from_json(&text)).expect_err(&text).message(), expected.message(), "{text}");
    }
}

#[test]
fn the_responses_in_a_txn_have_the_revision_that_they_saw() {
    let read = || ResponseBody::Range(RangeResult::default());
    let nested = ResponseBody::Txn { succeeded: false, responses: vec![read(), ResponseBody::Done] };
    let responses = vec![ResponseBody::Deleted(Deletion::default()), nested, read()];
    let header = Some(ResponseHeader { revision: 3, ..ResponseHeader::default() });
    assert_eq!(
        to_json(&response_op(header, ResponseBody::Txn { succeeded: true, responses })),
        concat!(
            r#"{"response_txn":{"header":{"revision":"3"},"succeeded":true,"responses":["#,
            r#"{"response_delete_range":{"header":{"revision":"2"}}},{"response_txn":{"header":{},"responses":["#,
            r#"{"response_range":{"header":{"revision":"2"}}},{"response_put":{"header":{"revision":"3"}}}]}},"#,
            r#"{"response_range":{"header":{"revision":"3"}}}]}}"#
        )
    );
}

#[test]
fn errors_have_etcds_codes() {
    for (error, code) in [
        (StoreError::EmptyKey.message(), Code::InvalidArgument),
        (StoreError::Compacted.message(), Code::OutOfRange),
        (StoreError::LeaseNotFound.message(), Code::NotFound),
        (StoreError::NoSpace.message(), Code::ResourceExhausted),
        (etcd::errors::TIMEOUT, Code::Unavailable),
        (etcd::errors::NO_LEADER, Code::Unavailable),
        (etcd::errors::NOT_LEADER, Code::FailedPrecondition),
        (etcd::errors::PROPOSAL_DROPPED, Code::Unknown),
        (etcd::errors::DEADLINE_EXCEEDED, Code::Unknown),
    ] {
        assert_eq!((status(error).code(), status(error).message()), (code, error));
    }
}

#[test]
fn a_foreign_member_id_names_no_server() {
    assert_eq!(member_id(server_of(3)), 3);
    for id in [0, 65_537, u64::MAX] {
        assert!(member_id(server_of(id)) > 100, "{id}");
    }
}

#[test]
fn a_peer_url_needs_a_scheme_and_a_port() {
    for url in ["http://n4:2380", "https://[::1]:1", "unix://socket:0"] {
        assert!(is_valid_peer_url(url), "{url}");
    }
    for url in ["n4:2380", "http://n4", "http://n4:2380/path", "ftp://n4:21"] {
        assert!(!is_valid_peer_url(url), "{url}");
    }
}
