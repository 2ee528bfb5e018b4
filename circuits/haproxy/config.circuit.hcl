locals {
  # Root uses these paths, so they are outside the haproxy user's directories, /run/haproxy and /var/lib/haproxy.
  socket        = "/run/haproxy-admin.sock"
  state_file    = "/var/lib/haproxy-drained"
  run_directory = "/run/haproxy-server"

  # A service that listens on one address is not reachable at 127.0.0.1. curl uses the first route that matches.
  health_routes = join(" ", [
    for service in var.services : "--connect-to ':${service.port}:${replace(trim(service.listen, "[]"), "/.*:.*/", "[$0]")}:'" if !contains(["*", ""], service.listen)
  ])

  # HAProxy finds a separate key only as NAME.key next to NAME.crt. Links also follow a renewal.
  link_directory = "/etc/haproxy/conn3x-tls"
  links = merge([for name, service in var.services : {
    "${replace(name, ":", "+")}.crt" = service.tls.certificate
    "${replace(name, ":", "+")}.key" = service.tls.key
  } if try(service.tls.key, null) != null]...)
  certificates = { for name, service in var.services : name => (
    service.tls.key == null ? service.tls.certificate : "${local.link_directory}/${replace(name, ":", "+")}.crt"
  ) if service.tls != null }

  # HAProxy cannot serve a directory, so the acme module runs a server on port 402 during a challenge.
  uses_acme = anytrue([for service in var.services : startswith(try(service.tls.certificate, ""), "/etc/letsencrypt/")])

  config = <<EOT
# Managed by Conn3x: changes by hand are reverted.
global
  log /dev/log local0
  chroot /var/lib/haproxy
  user haproxy
  group haproxy
  stats socket ${local.socket} mode 600 level admin
  server-state-file ${local.state_file}
  hard-stop-after 30m
  ssl-default-bind-options ssl-min-ver TLSv1.2 no-tls-tickets
  ssl-default-bind-ciphers ECDHE+AESGCM:ECDHE+CHACHA20
  ssl-load-extra-del-ext
%{if var.max_connections != null~}
  maxconn ${var.max_connections}
%{endif~}

defaults
  log global
  option dontlognull
  option redispatch
  load-server-state-from-file global
  timeout connect 5s
  timeout http-request 10s
  timeout tunnel 1h
%{for name, service in var.services~}

listen ${name}
  mode ${service.mode}
  bind ${service.listen}:${service.port}${service.tls == null ? "" : " ssl crt ${local.certificates[name]}"}
  balance ${service.balance}
  option ${service.mode}log
  timeout client ${service.timeout}
  timeout server ${service.timeout}
%{if service.mode == "http"~}
%{if service.check_host == null~}
  option httpchk GET ${service.check_path}
%{else~}
  option httpchk
  http-check send meth GET uri ${service.check_path} ver HTTP/1.1 hdr Host ${service.check_host}${service.tls == null ? "" : " hdr X-Forwarded-For %[bc_src] hdr X-Forwarded-Proto https"}
%{if can(regex("\\sssl\\b", join(" ", values(service.servers))))~}
  default-server check-sni ${service.check_host} sni req.hdr(host),field(1,:)
%{endif~}
%{endif~}
%{if length(var.trusted_proxies) == 0~}
  http-request set-header X-Forwarded-For %[src]
  http-request set-header X-Forwarded-Proto ${service.tls == null ? "http" : "https"}
%{else~}
  acl trusted_proxy src ${join(" ", var.trusted_proxies)}
  http-request set-header X-Forwarded-Proto ${service.tls == null ? "http" : "https"} unless trusted_proxy { req.fhdr(X-Forwarded-Proto) -m str http https }
%{for hop in [1, 2, 3]~}
  http-request set-src req.hdr_ip(X-Forwarded-For,-${hop}) if trusted_proxy
%{endfor~}
  http-request set-header X-Forwarded-For %[src]
%{endif~}
%{if local.uses_acme && contains([80, 443], service.port)~}
  acl acme_challenge path_reg ^/[.]well-known/acme-challenge/[A-Za-z0-9_-]+$
  http-request allow if acme_challenge
%{endif~}
%{endif~}
%{for directive in [for one in service.directives : one if !startswith(one, "use_backend")]~}
  ${directive}
%{endfor~}
%{if local.uses_acme && contains([80, 443], service.port) && service.mode == "http"~}
  use_backend acme-challenge if acme_challenge
%{endif~}
%{for directive in [for one in service.directives : one if startswith(one, "use_backend")]~}
  ${directive}
%{endfor~}
%{for server, address in service.servers~}
  server ${server} ${address} check inter ${service.check_interval}
%{endfor~}
%{endfor~}
%{if local.uses_acme~}

backend acme-challenge
  mode http
  timeout server 10s
  server certbot 127.0.0.1:402
%{endif~}
EOT
}
