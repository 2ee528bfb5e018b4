variable "image" {}

variables {
  services = {
    shop = {
      port    = 8443
      listen  = hosts.lb1.address
      tls     = { certificate = "/etc/ssl/shop.crt" }
      servers = { web1 = "127.0.0.1:8080", web2 = "127.0.0.2:8080" }
    }
  }
}

host "lb1" {
  container {
    image = var.image
    # The handler checks which program listens on each port, and HAProxy's worker does not run as root.
    options = ["--cap-add=SYS_PTRACE"]
  }
}

run "balances_requests" {
  # Debian's unit mounts the log socket into HAProxy's chroot, which an unprivileged container cannot do.
  setup "no_mounts" {
    command {
      run = <<-EOT
        mkdir /etc/systemd/system/haproxy.service.d
        printf '[Service]\nBindReadOnlyPaths=\n' >/etc/systemd/system/haproxy.service.d/container.conf
      EOT
    }
  }
  setup "programs" {
    package {
      names              = ["busybox", "curl", "openssl"]
      install_recommends = false
    }
  }
  setup "servers" {
    command { run = "mkdir /srv/www && echo shop >/srv/www/index.html && systemd-run busybox httpd -f -p 8080 -h /srv/www" }
  }
  setup "certificate" {
    command {
      run = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop -keyout /etc/ssl/shop.key -out /etc/ssl/shop.crt"
    }
  }
  variables {
    # Nothing listens on the port of web2.
    services = { shop = { port = 8000, servers = { web1 = "127.0.0.1:8080", web2 = "127.0.0.2:1" } } }
  }
  read "page" {
    query { run = "curl -sS localhost:8000" }
  }
  # After a restart, web2 counts as up until it has been checked.
  read "drain_last" {
    command {
      run           = "systemctl restart haproxy && haproxy-server drain shop/web1 5"
      success_codes = [1]
    }
  }
  read "drain_unknown" {
    command {
      run           = "haproxy-server drain shop/web9"
      success_codes = [1]
    }
  }
  assert {
    condition     = read.page.stdout == "shop\n"
    error_message = "The request must reach the server that works."
  }
  assert {
    condition     = startswith(read.drain_last.stderr, "shop/web1 is the last server that is up. It was not drained. First return another server to service")
    error_message = "The last working server must not be drained."
  }
  assert {
    condition     = read.drain_unknown.stderr == "shop/web9: No such server.\n"
    error_message = "An unknown server must be reported."
  }
}

run "reloads_while_a_server_is_drained" {
  setup "drain" {
    command { run = "haproxy-server drain shop/web2" }
  }
  read "listeners" {
    query { run = "ss -Hltn sport = :8443 | awk '{ print $4 }'" }
  }
  read "page" {
    query { run = "curl -sS --cacert /etc/ssl/shop.crt --connect-to ::${host.address} https://shop:8443" }
  }
  read "both_servers_are_up" {
    wait_for {
      command = "haproxy-server drain shop/web2 && haproxy-server ready shop/web2 && [ $(haproxy-server status | grep -c UP$) = 2 ]"
      timeout = 60
    }
  }
  read "drain_both" {
    command { run = "haproxy-server drain shop/web1 && haproxy-server drain shop/web2 2; haproxy-server ready shop/web1" }
  }
  assert {
    condition     = handlers == toset(["reload"]) && read.page.stdout == "shop\n"
    error_message = "HAProxy must be reloaded and serve HTTPS."
  }
  assert {
    condition     = read.listeners.stdout == "${host.address}:8443\n"
    error_message = "HAProxy must listen only on the host's address."
  }
  assert {
    condition     = startswith(read.drain_both.stderr, "shop/web2 is the last server that is up.")
    error_message = "Only one of two servers may be drained."
  }
}

run "keeps_an_invalid_change_off_the_host" {
  variables {
    services = { shop = { port = 8000, balance = "fair", servers = {} } }
  }
  expect_failures = [step.config]
  read "page" {
    query { run = "haproxy -q -c -f /etc/haproxy/haproxy.cfg && curl -sSk https://${host.address}:8443" }
  }
  assert {
    condition     = read.page.stdout == "shop\n"
    error_message = "HAProxy must keep its configuration."
  }
}

run "repairs_drift" {
  setup "edit" {
    command { run = "sed -i s/:8443/:8001/ /etc/haproxy/haproxy.cfg; systemctl restart haproxy" }
  }
  read "page" {
    query { run = "curl -sSk https://${host.address}:8443" }
  }
  assert {
    condition     = action.config == "update" && read.page.stdout == "shop\n"
    error_message = "The port must be reverted."
  }
}
