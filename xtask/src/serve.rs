//! `cargo xtask serve`: `trunk serve`, after installing the tools that it needs.

use std::net::TcpStream;

use anyhow::anyhow;

use crate::{
    Args,
    run::{TaskResult, run},
    tools,
};

pub fn serve(mut args: Args) -> TaskResult {
    let port = match args.value("--port")? {
        Some(port) => port.parse::<u16>().map_err(|_| anyhow!("`{port}` is not a port number"))?,
        None => 8080,
    };
    let open = args.flag("--open");
    args.finish()?;
    if TcpStream::connect(("127.0.0.1", port)).is_ok() {
        return Err(anyhow!("port {port} is taken; try --port <another>"));
    }
    let mut trunk = tools::ensure_trunk()?.trunk("serve");
    trunk.args(["--port", &port.to_string()]).args(open.then_some("--open"));
    println!("building the page (a few minutes the first time); it will be at http://127.0.0.1:{port}/");
    run(&mut trunk)
}
