// The old key was SECRET
datacenter = "dc1"
server = true
bootstrap_expect = 5
encrypt = "SECRET"
"bind_addr" = "{{ GetInterfaceIP \"eth0\" }}"
retry_join = ["provider=aws secret_access_key=SECRET"]
leave_on_terminate = true
performance { raft_multiplier = 1 }
autopilot = {
  cleanup_dead_servers = false,
  server_stabilization_time = "1m30s"
}
node_meta {
  "zone" = "us-east-1a",
}
config_entries {
  bootstrap = [{
    config "label" {
      json = <<EOF
      {"token": "${SECRET}"}
      EOF
    }
  }]
}
acl = {
  tokens { agent = "SECRET" SECRET = "${file("SECRET")}" }
}
