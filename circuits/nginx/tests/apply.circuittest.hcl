variable "image" {}

variables {
  sites = {
    files = {
      port = 8081
      root = "/srv/www"
      ordered_locations = [
        { match = "~ ^/order/z", directives = "return 200 first;" },
        { match = "~ ^/order", directives = "return 200 second;" },
      ]
    }
  }
}

host "web1" {
  container { image = var.image }
}

run "serves_files_and_proxies_with_tls" {
  setup "curl" {
    package {
      name               = "curl"
      install_recommends = false
    }
  }
  setup "pages" {
    command { run = "mkdir -p /srv/www && echo page | tee /srv/www/page /srv/www/.env" }
  }
  setup "openssl" {
    package { name = "openssl" }
  }
  setup "certificate" {
    command {
      run = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout /etc/ssl/shop.key -out /etc/ssl/shop.crt"
    }
  }
  variables {
    sites = {
      shop = {
        names = ["localhost"]
        proxy = "http://127.0.0.1:8080"
        tls   = { certificate = "/etc/ssl/shop.crt", key = "/etc/ssl/shop.key" }
      }
      files = {
        port      = 8080
        root      = "/srv/www"
        locations = { "= /host" = "return 200 $http_host;" }
      }
    }
  }
  read "page" {
    query { run = "curl -sSL --cacert /etc/ssl/shop.crt -w '%%{url_effective}' localhost/page" }
  }
  read "forwarded_host" {
    query { run = "curl -sS --cacert /etc/ssl/shop.crt -H 'Host: localhost:4443' https://localhost/host" }
  }
  read "hidden_file" {
    query { run = "curl -sS -o /dev/null -w '%%{http_code}' localhost:8080/.env" }
  }
  read "other_name" {
    query {
      run           = "curl -sS -H 'Host: other' localhost"
      any_exit_code = true
    }
  }
  assert {
    condition     = read.page.stdout == "page\nhttps://localhost/page"
    error_message = "HTTP must redirect to HTTPS, which forwards the request."
  }
  assert {
    condition     = read.forwarded_host.stdout == "localhost:4443"
    error_message = "The proxy must forward the requested name and port."
  }
  assert {
    condition     = read.hidden_file.stdout == "404"
    error_message = "Hidden files must not be served."
  }
  assert {
    condition     = strcontains(read.other_name.stderr, "Empty reply")
    error_message = "A name that no site has must get no answer."
  }
}

run "reloads_after_a_change" {
  read "first_match_wins" {
    wait_for {
      command = "[ \"$(curl -sS localhost:8081/order/z localhost:8081/order/a)\" = firstsecond ]"
      timeout = 60
    }
  }
  assert {
    condition     = handlers == toset(["reload"]) && action.service == "none"
    error_message = "A changed site must only reload nginx."
  }
}

run "keeps_serving_after_an_invalid_change" {
  variables {
    sites = { files = { locations = { "/" = "retrun 200;" } } }
  }
  expect_failures = [step.config]
  read "check" {
    query { run = "nginx -t && curl -sS localhost:8081/page" }
  }
  assert {
    condition     = read.check.stdout == "page\n"
    error_message = "An invalid configuration must not be installed."
  }
}

run "repairs_drift" {
  setup "break" {
    command { run = "echo broken >/etc/nginx/nginx.conf; systemctl stop nginx" }
  }
  read "page" {
    query { run = "curl -sS localhost:8081/page" }
  }
  assert {
    condition     = action.config == "update" && action.service == "update" && read.page.stdout == "page\n"
    error_message = "The configuration must be reverted and nginx started."
  }
}
