variables {
  sites = { files = { root = "/var/www/html" } }
}

host "debian" {
  mock {}
}

host "jammy" {
  mock { system = "ubuntu-22.04" }
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "serves_a_site_without_names_by_default" {
  hosts = ["debian"]
  assert {
    condition     = strcontains(step.config.content, "listen [::]:80 default_server;") && !strcontains(step.config.content, "return 444;")
    error_message = "A site without names must answer all requests on its port."
  }
}

run "redirects_to_tls" {
  hosts = ["debian"]
  variables {
    ipv6 = false
    sites = {
      shop = {
        names = ["shop.example.org"]
        proxy = "http://127.0.0.1:3000"
        tls   = { certificate = "/etc/ssl/shop.crt", key = "/etc/ssl/shop.key", port = 8443, hsts_seconds = 600 }
      }
    }
  }
  assert {
    condition     = strcontains(step.config.content, "return 301 https://$host:8443$request_uri;") && output.ports == toset([80, 8443])
    error_message = "The HTTP port must redirect to the TLS port."
  }
  assert {
    condition     = strcontains(step.config.content, "Strict-Transport-Security \"max-age=600\"")
    error_message = "The HSTS header is missing."
  }
  assert {
    condition     = !strcontains(step.config.content, "[::]")
    error_message = "nginx must not listen on IPv6."
  }
}

run "rejects_handshakes_where_nginx_can" {
  hosts = ["debian", "jammy"]
  variables {
    sites = { shop = { names = ["shop.example.org"], root = "/srv/shop", tls = { certificate = "/a.crt", key = "/a.key" } } }
  }
  assert {
    condition     = strcontains(step.config.content, "ssl_reject_handshake on;") == (host.name == "debian")
    error_message = "Debian 12 has ssl_reject_handshake, and Ubuntu 22.04 does not."
  }
}

run "prefers_reject_handshakes_to_the_release" {
  hosts = ["debian", "jammy"]
  variables {
    sites = { shop = { names = ["shop.example.org"], root = "/srv/shop", tls = { certificate = "/a.crt", key = "/a.key" } } }

    reject_handshakes = false
  }
  assert {
    condition     = !strcontains(step.config.content, "ssl_reject_handshake")
    error_message = "The variable must override the default of the release."
  }
}

run "applies_the_rules_of_a_location_to_its_scripts" {
  hosts = ["debian"]
  variables {
    sites = { blog = { root = "/srv/blog", php = "/run/php/blog.sock", locations = { "/admin/" = "deny all;", "^~ /uploads/" = "expires 1h;" } } }
  }
  assert {
    condition     = can(regex("deny all;[^}]*fastcgi_pass \"unix:/run/php/blog.sock\";", step.config.content)) && !strcontains(step.config.content, "location ~ \\.php")
    error_message = "A separate location for scripts would take precedence over a prefix."
  }
  assert {
    condition     = can(regex("expires 1h;\\s+if \\(\\$php_source\\) { return 404; }", step.config.content))
    error_message = "A ^~ location must neither run nor serve scripts."
  }
}

run "rejects_a_location_block_that_would_serve_scripts" {
  hosts = ["debian"]
  variables {
    sites = { blog = { root = "/srv/blog", php = "/run/php/blog.sock", directives = ["location /a/ { expires 1h; }"] } }
  }
  expect_failures = [var.sites]
}

run "rejects_a_location_that_would_serve_scripts" {
  hosts = ["debian"]
  variables {
    sites = { blog = { root = "/srv/blog", php = "/run/php/blog.sock", locations = { "/" = "try_files $uri $uri.php =404;" } } }
  }
  expect_failures = [var.sites]
}

run "rejects_a_header_after_an_inner_block" {
  hosts = ["debian"]
  variables {
    sites = { blog = { root = "/srv/blog", directives = ["location /a { if ($args) { return 204; } add_header A b; }"] } }
  }
  expect_failures = [var.sites]
}

run "rejects_php_without_a_root" {
  hosts = ["debian"]
  variables {
    sites = { shop = { proxy = "http://127.0.0.1:3000", php = "/run/php/shop.sock" } }
  }
  expect_failures = [var.sites]
}

run "rejects_a_root_with_a_proxy" {
  hosts = ["debian"]
  variables {
    sites = { shop = { root = "/srv", proxy = "http://127.0.0.1:3000" } }
  }
  expect_failures = [var.sites]
}

run "rejects_two_default_sites" {
  hosts = ["debian"]
  variables {
    sites = { one = { root = "/srv/one" }, two = { root = "/srv/two" } }
  }
  expect_failures = [var.sites]
}

run "rejects_invalid_values" {
  hosts = ["debian"]
  variables {
    sites              = { shop = { root = "html" } }
    worker_connections = 8
  }
  expect_failures = [var.sites, var.worker_connections]
}

run "rejects_other_systems" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
