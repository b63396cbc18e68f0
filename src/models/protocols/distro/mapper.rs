//! The hash that picks the responsible server for a client without a connection (`DistroMapper`). It is not consistent
//! hashing: a change in the number of servers remaps most clients.

/// `String.hashCode` of Java.
pub fn java_hash(text: &str) -> i32 {
    text.encode_utf16().fold(0_i32, |hash, unit| hash.wrapping_mul(31).wrapping_add(i32::from(unit)))
}

/// `DistroMapper.distroHash`
pub fn distro_hash(text: &str) -> u32 {
    (java_hash(text) % i32::MAX).unsigned_abs()
}

/// The index of the responsible server among `servers` servers.
pub fn server_index(text: &str, servers: u32) -> u32 {
    distro_hash(text) % servers.max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Values computed with a JDK.
    const JDK_VECTORS: [(&str, i32, u32); 7] = [
        ("", 0, 0),
        ("a", 97, 97),
        ("1.1.1.1:8848", 1_523_888_772, 1_523_888_772),
        ("10.0.0.1:8848", -1_643_336_232, 1_643_336_232),
        ("10.0.0.2:8848", -1_614_707_081, 1_614_707_081),
        ("client-7", 908_407_477, 908_407_477),
        ("polygenelubricants", i32::MIN, 1),
    ];

    #[test]
    fn hashes_match_java() {
        for (text, java, distro) in JDK_VECTORS {
            assert_eq!((java_hash(text), distro_hash(text)), (java, distro), "{text}");
        }
    }

    /// Going from three servers to two leaves only a third of the clients where they were.
    #[test]
    fn removing_a_server_remaps_most_clients() {
        let clients = (0..1_200).map(|client| format!("10.0.{}.{}:8080", client / 200, client % 200));
        let stay = clients.filter(|client| server_index(client, 3) == server_index(client, 2)).count();
        assert!((350..450).contains(&stay), "{stay}");
    }
}
