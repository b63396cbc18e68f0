//! The values of `--advertise` and `--allow-host`.

use std::net::{IpAddr, Ipv6Addr};

use live::Advertised;

/// Parses a host as it is written in a URL. An IPv6 address may lack its brackets.
pub fn parse_host(text: &str) -> Result<String, String> {
    let bare = text.strip_prefix('[').and_then(|text| text.strip_suffix(']')).unwrap_or(text);
    let is_name = !text.is_empty() && text.chars().all(|char| char.is_ascii_alphanumeric() || "-_.".contains(char));
    match bare.parse::<Ipv6Addr>() {
        Ok(address) => Ok(format!("[{address}]")),
        Err(_) if is_name => Ok(text.to_owned()),
        Err(_) => Err("expected a host name or an IP address, such as netsplit or 192.0.2.1".to_owned()),
    }
}

pub fn parse_advertised(text: &str) -> Result<Advertised, String> {
    let (host, first_port) = match text.rsplit_once(':').filter(|_| parse_host(text).is_err()) {
        Some((host, port)) => {
            let port = port.parse().ok().filter(|port| *port > 0);
            (host, Some(port.ok_or("expected HOST or HOST:PORT, with a port from 1 to 65535 and without a scheme")?))
        }
        None => (text, None),
    };
    let host = parse_host(host)?;
    if host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok_and(|address| address.is_unspecified()) {
        return Err("clients cannot connect to this address; --address sets where to listen".to_owned());
    }
    Ok(Advertised { host, first_port })
}
