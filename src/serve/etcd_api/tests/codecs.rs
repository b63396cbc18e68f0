//! JSON, protobuf, paths and headers.

use std::time::Duration;

use proptest::collection::vec;
use proptest::prelude::{ProptestConfig, any, prop_assert_eq, proptest};
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use prost::Message;
use tonic::Code;

use super::{from_json, to_json};
use crate::proto::cluster::Member;
use crate::proto::kv::{Compare, KeyValue, PutRequest, RangeRequest, TxnRequest};
use crate::proto::watch::{WatchRequest, WatchResponse};
use crate::services::{Format, Method, Unary, kv};
use crate::transport::authority::AuthorityMask;
use crate::transport::json_stream::{MAX_JSON_BYTES, Splitter};
use crate::transport::parse_timeout;

#[test]
fn output_of_the_real_gateway_round_trips() {
    let response = concat!(
        r#"{"header":{"cluster_id":"14841639068965178418","member_id":"3153101805118352275","revision":"5","#,
        r#""raft_term":"2"},"events":[{"kv":{"key":"Yw==","create_revision":"3","mod_revision":"3","version":"1"}},"#,
        r#"{"type":"DELETE","kv":{"key":"Yg==","mod_revision":"5"},"prev_kv":{"key":"Yg==","create_revision":"4","#,
        r#""mod_revision":"4","version":"1","lease":"7"}}]}"#
    );
    assert_eq!(to_json(&from_json::<WatchResponse>(response)), response);
    let member = r#"{"ID":"7","name":"default","peerURLs":["http://a:1"],"clientURLs":["http://a:2","http://b:2"]}"#;
    assert_eq!(to_json(&from_json::<Member>(member)), member);
}

#[test]
fn json_input_may_use_every_form_of_the_mapping() {
    let request: RangeRequest = from_json(
        r#"{"key":"_-8","rangeEnd":"AA\n==","limit":1e3,"revision":-4,"sort_order":2,"sortTarget":"MOD",
            "keys_only":false,"count_only":null,"unknown":[1]}"#,
    );
    assert_eq!(
        to_json(&request),
        r#"{"key":"/+8=","range_end":"AA==","limit":"1000","revision":"-4","sort_order":"DESCEND","sort_target":"MOD"}"#
    );
}

/// etcd 3.6 decodes with `protojson`, which accepts these. etcd 3.4 does not.
#[test]
fn an_integer_may_be_written_as_a_float() {
    assert_eq!(from_json::<RangeRequest>(r#"{"limit":50.0}"#).limit, 50);
}

#[test]
fn a_json_error_names_the_field() {
    for (text, message) in [
        (r#"{"success":[{"request_put":{"key":5}}]}"#, "success: request_put: key: expected a base64 string"),
        (r#"{"compare":[{"version":1.5}]}"#, "compare: version: expected a 64-bit integer"),
        (r#"{"compare":[{"lease":"9223372036854775808"}]}"#, "compare: lease: expected a 64-bit integer"),
        (r#"{"compare":[{"result":"SAME"}]}"#, "compare: result: expected one of EQUAL, GREATER, LESS, NOT_EQUAL"),
        (r#"{"compare":{}}"#, "compare: expected an array"),
    ] {
        let error = Format::Json.decode::<TxnRequest>(text.into()).err().expect(text);
        assert_eq!((error.code(), error.message()), (Code::InvalidArgument, message));
    }
}

#[test]
fn protobuf_uses_etcds_field_numbers() {
    let put: PutRequest = from_json(r#"{"key":"YQ==","value":"Yg==","lease":7,"ignore_lease":true}"#);
    assert_eq!(put.encode_to_vec(), b"\x0a\x01a\x12\x01b\x18\x07\x30\x01");
    let compare: Compare = from_json(r#"{"target":"MOD","mod_revision":3,"range_end":"Yg=="}"#);
    assert_eq!(compare.encode_to_vec(), b"\x10\x02\x30\x03\x82\x04\x01b");
    // Filters may be packed or not.
    for bytes in [&b"\x0a\x04\x2a\x02\x00\x01"[..], b"\x0a\x04\x28\x00\x28\x01"] {
        let request = WatchRequest::decode(bytes).expect("valid");
        assert_eq!(to_json(&request), r#"{"create_request":{"filters":["NOPUT","NODELETE"]}}"#);
    }
}

#[test]
fn paths_select_methods() {
    assert_eq!(Method::from_grpc_path("/etcdserverpb.KV/Put"), Some(Method::Unary(Unary::Put)));
    assert_eq!(Method::from_gateway_path("kv/lease/revoke"), Some(Method::Unary(Unary::LeaseRevoke)));
    assert_eq!(Method::from_grpc_path("/v3lockpb.Lock/Lock"), Some(Method::Unary(Unary::Lock)));
    assert_eq!(Method::from_grpc_path("/etcdserverpb.Maintenance/Snapshot"), None);
    assert_eq!(Method::from_grpc_path("KV/Put"), None);
}

#[test]
fn timeouts_are_parsed() {
    assert_eq!(parse_timeout("4999870u"), Some(Duration::from_micros(4_999_870)));
    assert_eq!(parse_timeout("99999999H"), Some(Duration::from_secs(99_999_999 * 3600)));
    for invalid in ["", "S", "5", "5s", "-5S", "123456789S", "5é"] {
        assert_eq!(parse_timeout(invalid), None, "{invalid}");
    }
}

#[test]
fn the_splitter_refuses_other_values_and_oversized_objects() {
    let code = |bytes: &[u8]| {
        let mut splitter = Splitter::default();
        splitter.push(bytes);
        splitter.take_object().err().map(|error| error.code())
    };
    assert_eq!(code(b" }"), Some(Code::InvalidArgument));
    assert_eq!(code(&vec![b'{'; MAX_JSON_BYTES + 1]), Some(Code::ResourceExhausted));
}

/// The start of an HTTP/2 connection: the preface, SETTINGS, a DATA frame, and HEADERS with this authority field.
fn http2_request(data: &[u8], authority: &[u8]) -> Vec<u8> {
    let frame = |kind: u8, payload: &[u8]| [&[0, 0, payload.len() as u8, kind, 0, 0, 0, 0, 1], payload].concat();
    let headers = [b"\x83\x86\x45\x02/A", authority, b"\x40\x02te\x08trailers"].concat();
    [b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".to_vec(), frame(4, &[]), frame(0, data), frame(1, &headers)].concat()
}

fn masked(mut bytes: Vec<u8>, chunk_bytes: usize) -> Vec<u8> {
    let mut mask = AuthorityMask::default();
    bytes.chunks_mut(chunk_bytes).for_each(|chunk| mask.apply(chunk));
    bytes
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn any_pair_round_trips_through_json(key in any::<Vec<u8>>(), value in any::<Vec<u8>>(), lease in any::<i64>()) {
        let pair = KeyValue { key, value, lease, ..KeyValue::default() };
        prop_assert_eq!(from_json::<KeyValue>(&to_json(&pair)).encode_to_vec(), pair.encode_to_vec());
    }

    #[test]
    fn objects_are_found_however_the_body_is_cut(texts in vec(r#"[{}"\\a ]{0,8}"#, 0..4), chunk_bytes in 1..20_usize) {
        let objects: Vec<String> = texts.iter().map(|text| serde_json::json!({text: {"a": text}}).to_string()).collect();
        let (mut splitter, mut found) = (Splitter::default(), Vec::new());
        for chunk in objects.join(" \n").as_bytes().chunks(chunk_bytes) {
            splitter.push(chunk);
            found.extend(std::iter::from_fn(|| splitter.take_object().expect("valid")));
        }
        prop_assert_eq!(found, objects);
    }

    #[test]
    fn only_the_authority_is_masked(data in any::<Vec<u8>>(), chunk_bytes in 1..80_usize) {
        let request = http2_request(&data, b"\x41\x85\x9d\x29\xae\xe3\x0c");
        prop_assert_eq!(masked(request.clone(), chunk_bytes), http2_request(&data, b"\x41\x05xxxxx"));
        prop_assert_eq!(masked(request[1..].to_vec(), chunk_bytes), &request[1..]);
    }

    #[test]
    fn an_invalid_header_block_does_not_affect_the_next_frame(block in any::<Vec<u8>>()) {
        let next_frame = |field: &[u8]| [b"\0\0\x03\x01\0\0\0\0\x03", field].concat();
        let bytes = masked([http2_request(&[], &block), next_frame(b"\x41\x01/")].concat(), 7);
        prop_assert_eq!(&bytes[bytes.len() - 12..], next_frame(b"\x41\x01x"));
    }

    /// The bytes are mostly valid tags and short lengths, so that many inputs decode.
    #[test]
    fn a_decoded_txn_is_refused_or_becomes_a_script_line(
        bytes in vec(select(&[0_u8, 1, 2, 3, 4, 0x08, 0x0a, 0x10, 0x12, 0x1a, 0x22, 0x28, 0xff][..]), 0..10),
    ) {
        if let Ok(request) = Format::Protobuf.decode(bytes.into()).and_then(kv::txn_request) {
            prop_assert_eq!(etcd::store::Request::parse(&request.to_string()).ok(), Some(request));
        }
    }
}
