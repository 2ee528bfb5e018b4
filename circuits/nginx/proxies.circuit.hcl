# The directives for the proxies in front of nginx, and for the backends behind it.
locals {
  # nginx replaces the client's address and port only if the request comes from a trusted proxy. The geo module could
  # test the address directly, but older nginx-light packages lack it.
  trust = <<-EOT
    ${join("\n", formatlist("set_real_ip_from %s;", var.trusted_proxies))}
    real_ip_header X-Forwarded-For;
    real_ip_recursive on;
    absolute_redirect off;
    map "$realip_remote_addr:$realip_remote_port $remote_addr:$remote_port" $client_route {
      "~^(\S+) \1$" direct;
      default proxied;
    }
    map "$client_route $http_x_forwarded_proto" $client_scheme {
      "proxied http" http;
      "proxied https" https;
      default $scheme;
    }
    map $client_scheme $client_https {
      https on;
    }
    map "$client_route $client_scheme $http_host" $client_server_port {
      "~^proxied .*:([0-9]+)$" $1;
      "~^proxied https " 443;
      "~^proxied http " 80;
      default $server_port;
    }
    map "$client_scheme $uri" $https_redirect {
      "~^http (?!/\.well-known/acme-challenge/)" $client_route;
    }
  EOT

  client_parameters = { for name, value in { HTTPS = "$client_https", REQUEST_SCHEME = "$client_scheme", SERVER_PORT = "$client_server_port" } :
    "fastcgi_param ${lower(name)}" => ["fastcgi_param ${name} ${value}${name == "HTTPS" ? " if_not_empty" : ""};"] if local.has_proxies
  }

  site_texts = { for name, site in local.listed_sites : name => join("\n", var.http_directives, site.directives, site.locations[*].directives) }

  # An HTTPS backend is asked for the name in the Host header, as in Apache. If the directives replace that header or
  # verify the certificate, the name stays nginx's default, which is the one in the backend's URL.
  backend_tls = { for name, text in local.site_texts : name => compact([
    "proxy_ssl_server_name on;",
    can(regex("proxy_ssl_(name|verify)\\s|(?i:proxy_set_header\\s+[\"']?host[\"']?\\s+[\"']?(?:[^$\\s\"']|\\$proxy_host))", text)) ? "" : "proxy_ssl_name $host;",
  ]) if can(regex("proxy_pass\\s+[\"']?https:", text)) && !strcontains(text, "proxy_ssl_server_name") }
}
