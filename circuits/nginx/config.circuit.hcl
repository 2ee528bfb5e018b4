locals {
  addresses     = var.ipv6 ? ["", "[::]:"] : [""]
  tls_ports     = toset([for site in var.sites : site.tls.port if site.tls != null])
  ports         = setunion([for site in var.sites : site.port], local.tls_ports)
  default_ports = flatten([for site in var.sites : [site.port, try(site.tls.port, site.port)] if length(site.names) == 0])

  has_proxies = length(var.trusted_proxies) > 0

  # A balancer's health check has no Host header by default. Such a request goes to the site if its port has only one.
  # Otherwise the status 203 shows that nginx runs, but that no site has answered.
  shared_ports = [for port, sites in { for site in var.sites : site.port => site... } : tonumber(port) if length(sites) > 1]

  # The acme module writes its challenges to this directory.
  challenge_match      = "^~ /.well-known/acme-challenge/"
  challenge_directives = "root /var/lib/acme/webroot; auth_basic off; auth_request off; allow all;"

  routes = { for name, site in var.sites : name => (
    site.php != null ? "try_files $uri $uri/ /index.php$is_args$args;" : site.proxy != null ? "proxy_pass ${site.proxy};" : ""
  ) }

  redirects = { for name, site in var.sites : name => (
    "return 301 https://$host${site.tls.port == 443 ? "" : ":${site.tls.port}"}$request_uri;"
  ) if site.tls != null }

  listed_sites = { for name, site in var.sites : name => merge(site, {
    server_name = join(" ", coalescelist(site.names, ["_"]))
    default     = length(site.names) == 0 ? " default_server" : ""
    no_name     = contains(concat(local.shared_ports, local.default_ports), site.port) ? "" : " \"\""
    locations = concat(site.ordered_locations, [for match, directives in merge(
      site.tls == null || local.has_proxies ? { (local.challenge_match) = local.challenge_directives } : {},
      local.routes[name] == "" ? {} : { "/" = local.routes[name] },
      site.locations,
    ) : { match = match, directives = directives }])
  }) }

  # nginx rejects a TLS handshake only since version 1.19.4. Older versions need a certificate, and then close the connection.
  reject_handshake = "    ssl_reject_handshake on;\n"
  port_tls         = { for site in var.sites : site.tls.port => site.tls... if site.tls != null }

  # TLS follows Mozilla's "intermediate" profile: https://wiki.mozilla.org/Security/Server_Side_TLS
  config = <<EOT
# Managed by Conn3x: changes by hand are reverted.
user www-data;
pid /run/nginx.pid;
error_log /var/log/nginx/error.log;
worker_processes auto;
worker_rlimit_nofile ${2 * var.worker_connections};
include /etc/nginx/modules-enabled/*.conf;

events {
  worker_connections ${var.worker_connections};
}

http {
  include /etc/nginx/mime.types;
  default_type application/octet-stream;
  access_log /var/log/nginx/access.log;
  server_tokens off;
  server_names_hash_bucket_size 128;
  sendfile on;
  tcp_nopush on;
  gzip on;
  gzip_vary on;
  gzip_types text/plain text/css application/javascript application/json image/svg+xml;

  ssl_protocols TLSv1.2 TLSv1.3;
  ssl_ciphers ECDHE+AESGCM:ECDHE+CHACHA20;
  ssl_session_cache shared:tls:10m;
  ssl_session_timeout 1d;
  ssl_session_tickets off;

  map $http_upgrade $connection_upgrade {
    default upgrade;
    "" "";
  }
  map $http_host $requested_port {
    ~(:[0-9]+)$ $1;
  }
  map $uri $php_script {
    volatile;
    ~\.php\z $uri;
  }
  map $uri $php_script_before_path {
    volatile;
    ~^(.+?\.php)/.*\z $1;
  }
  map $uri $php_source {
    volatile;
    ~*\.ph(p|ps|t|tml|ar)([^a-z]|$) 1;
  }
  proxy_http_version 1.1;
%{if local.has_proxies~}

  ${indent(2, trimspace(local.trust))}
%{endif~}

  include /etc/nginx/conf.d/*.conf;
  ${indent(2, local.directives.http)}
%{for port in [for port in local.ports : port if !contains(local.default_ports, port)]~}

  # Names that no site has get no answer, except to the challenge for the certificate of a new site.
  server {
%{for address in local.addresses~}
    listen ${address}${port}${contains(local.tls_ports, port) ? " ssl http2" : ""} default_server;
%{endfor~}
%{for tls in slice(lookup(local.port_tls, port, []), 0, contains(local.tls_ports, port) ? 1 : 0)~}
    ssl_certificate "${tls.certificate}";
    ssl_certificate_key "${tls.key}";
${local.reject_handshake~}
%{endfor~}
    location ${local.challenge_match} { ${local.challenge_directives} }
%{if !contains(local.tls_ports, port)~}
    ${contains(local.shared_ports, port) ? "if ($http_host = \"\") { return 203; }" : "server_name _;"}
%{endif~}
    location / { return 444; }
  }
%{endfor~}
%{for name, site in local.sites~}

  # ${name}
  server {
    server_name ${site.server_name}${site.no_name};
%{for address in local.addresses~}
    listen ${address}${site.port}${site.default};
%{endfor~}
%{if site.tls != null~}
%{if local.has_proxies~}
    if ($https_redirect = proxied) { return 301 https://$host$request_uri; }
    if ($https_redirect = direct) { ${local.redirects[name]} }
%{else~}
    location ${local.challenge_match} { ${local.challenge_directives} }
    location / { ${local.redirects[name]} }
  }
  server {
    server_name ${site.server_name};
%{endif~}
%{for address in local.addresses~}
    listen ${address}${site.tls.port} ssl http2${site.default};
%{endfor~}
    ssl_certificate "${site.tls.certificate}";
    ssl_certificate_key "${site.tls.key}";
%{endif~}
    access_log /var/log/nginx/${name}.access.log;
    client_max_body_size ${coalesce(site.max_body_size, site.php == null ? "1m" : "8m")};
%{for directive in lookup(local.backend_tls, name, [])~}
    ${directive}
%{endfor~}
%{if local.directives["site ${name}"] != ""~}
    ${indent(4, local.directives["site ${name}"])}
%{endif~}
%{if site.root != null~}
    root "${site.root}";
    location ~ /\.(?!well-known/) {
      return 404;
    }
%{endif~}
%{if site.php != null~}
    index index.php index.html;
    set $php_path_info "";
%{if !strcontains(join(" ", site.directives), "log_not_found")~}
    log_not_found off;
%{endif~}
    location @php_script {
      rewrite ^(.+?\.php)(/.*)\z $1;
      set $php_path_info $2;
      rewrite ^ $uri last;
    }
%{endif~}
%{for index, location in site.locations~}
    location ${location.match} {
%{if site.root != null && startswith(location.match, "^~") && !can(regex(local.passes_request, location.directives))~}
      if ($uri ~ /\.(?!well-known/)) { return 404; }
%{endif~}
%{if site.php != null && can(regex("\\binternal\\s*;", location.directives))~}
      if ($php_path_info) { return 404; }
%{endif~}
%{if local.blocks["site ${name} ${index}"].runs_php~}
      include /etc/nginx/fastcgi_params;
%{endif~}
      ${indent(6, local.directives["site ${name} ${index}"])}
%{if local.blocks["site ${name} ${index}"].runs_php~}
      # A separate location for scripts would bypass the rules above. Only scripts that exist are passed, so that
      # /upload.jpg/x.php cannot run an upload.
      if (-f "${site.root}$php_script") {
        root "${site.root}";
        fastcgi_pass "unix:${site.php}";
        break;
      }
      # After the rules above, /x.php/y must also pass those for /x.php. No file has that path, so it ends in this error.
      if (-f "${site.root}$php_script_before_path") {
        root "${site.root}";
        error_page 404 405 = @php_script;
        break;
      }
%{endif~}
%{if site.php != null && !can(regex(local.passes_request, location.directives))~}
      if ($php_source) { return 404; }
%{endif~}
    }
%{endfor~}
%{if site.root != null && site.php == null && !strcontains(jsonencode([site.locations, site.directives]), "_pass")~}
    # Nothing runs PHP in this site, so scripts would be served as source.
    if ($php_source) { return 404; }
%{endif~}
  }
%{endfor~}
}
EOT
}
