locals {
  ports = setunion([for site in var.sites : site.port], [for site in var.sites : site.tls.port if site.tls != null])

  has_proxies = length(var.trusted_proxies) > 0

  # Apache rejects the prefix length 0.
  proxies    = flatten([for proxy in var.trusted_proxies : endswith(proxy, "/0") ? cidrsubnets(proxy, 1, 1) : [proxy]])
  is_proxied = join(" || ", [for proxy in local.proxies : "%%{CONN_REMOTE_ADDR} -ipmatch '${proxy}'"])

  modules = distinct(concat(
    ["headers", "rewrite"],
    anytrue([for site in var.sites : site.tls != null || can(regex("^https:", site.proxy))]) ? ["socache_shmcb", "ssl", "http2"] : [],
    anytrue([for site in var.sites : site.php != null]) ? ["proxy", "proxy_fcgi"] : [],
    anytrue([for site in var.sites : site.proxy != null]) ? ["proxy", "proxy_http"] : [],
    local.has_proxies ? ["remoteip"] : [],
    var.modules,
  ))

  # The first virtual host of a port receives the requests for unknown names. If every site on a port has names, an
  # empty virtual host comes first, which needs the certificate of one of them.
  default_ports = flatten([for site in var.sites : [site.port, try(site.tls.port, site.port)] if length(site.names) == 0])
  empty_hosts   = { for port in setsubtract(local.ports, local.default_ports) : port => try([for site in var.sites : site.tls if try(site.tls.port, 0) == port][0], null) }

  # A balancer's health check has no Host header by default. Such a request goes to the site if its port has only one.
  # Otherwise the status 203 shows that Apache runs, but that no site has answered.
  shared_ports = [for port, sites in { for site in var.sites : site.port => site... } : tonumber(port) if length(sites) > 1]

  # ServerName does not accept wildcards, so ServerAlias lists all names.
  sites = flatten([for default in [true, false] : [for name, site in var.sites : merge(site, {
    name        = name
    server_name = try(regex("^[^*?]+$", site.names[0]), "${name}.invalid")
    aliases     = join(" ", coalescelist(site.names, ["${name}.invalid"]))
  }) if default == (length(site.names) == 0)]])

  # The HTTP port of a site with TLS only redirects, unless a trusted proxy may send the requests of HTTPS clients to it.
  virtual_hosts = flatten([for site in local.sites : [for port in compact([site.port, try(site.tls.port, "")]) : merge(site, {
    listen         = port
    is_tls         = tonumber(port) != site.port
    only_redirects = tonumber(port) == site.port && site.tls != null && !local.has_proxies
    takes_no_name  = tonumber(port) == site.port && !contains(concat(local.shared_ports, local.default_ports), site.port)
  })]])
  not_a_challenge = "^/(?!\\.well-known/acme-challenge/)"

  # TLS follows Mozilla's "intermediate" profile: https://wiki.mozilla.org/Security/Server_Side_TLS
  config = <<EOT
# Managed by Conn3x: changes by hand are reverted.
ServerName localhost
DefaultRuntimeDir $${APACHE_RUN_DIR}
PidFile $${APACHE_PID_FILE}
User $${APACHE_RUN_USER}
Group $${APACHE_RUN_GROUP}
ErrorLog /var/log/apache2/error.log
LogFormat "%h %l %u %t \"%r\" %>s %O \"%%{Referer}i\" \"%%{User-Agent}i\"" combined
LogFormat "%v:%p %h %l %u %t \"%r\" %>s %O \"%%{Referer}i\" \"%%{User-Agent}i\"" vhost_combined
%{for port in local.ports~}
Listen ${port}
%{endfor~}

IncludeOptional mods-enabled/*.load
%{for module in local.modules~}
<IfModule !${module}_module>
  Include mods-available/${module}.load
  IncludeOptional mods-available/${module}.conf
</IfModule>
%{endfor~}
IncludeOptional mods-enabled/*.conf
# A TLS policy of the host in conf-enabled takes precedence.
<IfModule ssl_module>
  SSLProtocol -all +TLSv1.2 +TLSv1.3
  SSLCipherSuite ECDHE+AESGCM:ECDHE+CHACHA20
  Protocols h2 http/1.1
</IfModule>
IncludeOptional conf-enabled/*.conf

ServerTokens Prod
ServerSignature Off
Header always set X-Content-Type-Options nosniff
<Directory />
  Options FollowSymLinks
  AllowOverride None
  Require all denied
</Directory>
%{if !contains(var.modules, "status")~}
# Debian shows this page to local clients, which behind a proxy on the same host means everyone.
<Location /server-status>
  SetHandler none
  Require all denied
</Location>
%{endif~}

# The acme module writes its challenges to this directory.
Alias /.well-known/acme-challenge/ /var/lib/acme/webroot/.well-known/acme-challenge/
<Directory /var/lib/acme/webroot>
  # An If section takes precedence over a Location section that protects a whole site.
  <If "true">
    Require all granted
  </If>
</Directory>
%{if local.has_proxies~}

RemoteIPHeader X-Forwarded-For
RemoteIPInternalProxy ${join(" ", local.proxies)}
SetEnvIfExpr "(${local.is_proxied}) && req_novary('X-Forwarded-Proto') =~ /^(https?)$/" FORWARDED_SCHEME=$1
SetEnvIf FORWARDED_SCHEME ^https$ HTTPS=on

# Apache builds its own redirects with the scheme of the connection. Only an error document can edit their headers.
<If "%%{REQUEST_FILENAME} == '/dev/null'">
  Require all granted
</If>
%{for status in [301, 302, 303, 307, 308]~}
ErrorDocument ${status} /empty-redirect
%{endfor~}
Header edit Location ^http: https: "expr=reqenv('FORWARDED_SCHEME') == 'https' && resp('Location') -strcmatch 'http://%%{HTTP_HOST}/*'"
%{endif~}
%{for port, tls in local.empty_hosts~}

# Requests for unknown names are refused.
<VirtualHost *:${port}>
  ServerName unknown.invalid
%{if tls != null~}
  SSLEngine on
  SSLCertificateFile "${tls.certificate}"
  SSLCertificateKeyFile "${tls.key}"
%{endif~}
%{if contains(local.shared_ports, tonumber(port))~}
  RewriteEngine on
  RewriteCond %%{HTTP_HOST} ^$
  RewriteRule ^ - [R=203]
%{endif~}
</VirtualHost>
%{endfor~}
%{for site in local.virtual_hosts~}
%{if !site.is_tls~}

# ${site.name}
%{endif~}
<VirtualHost *:${site.listen}>
  ServerName ${site.server_name}
  ServerAlias ${site.aliases}
%{if site.takes_no_name~}
  ServerPath /
  RequestHeader setifempty Host ${site.server_name}
%{endif~}
%{if local.has_proxies~}
  RewriteEngine on
  RewriteCond %%{ENV:REDIRECT_STATUS} ^3
  RewriteRule ^/empty-redirect$ /dev/null [END]
%{endif~}
%{if site.tls != null && local.has_proxies~}
  RewriteCond %%{ENV:FORWARDED_SCHEME} =http
  RewriteRule ${local.not_a_challenge} https://%%{SERVER_NAME}%%{REQUEST_URI} [R=301,L]
%{endif~}
%{if site.is_tls~}
  SSLEngine on
  SSLCertificateFile "${site.tls.certificate}"
  SSLCertificateKeyFile "${site.tls.key}"
%{endif~}
%{if site.tls != null && !site.is_tls~}
  ${site.only_redirects ? "RewriteEngine on" : "RewriteCond %%{ENV:FORWARDED_SCHEME} !=https"}
  RewriteRule ${local.not_a_challenge} https://%%{SERVER_NAME}${site.tls.port == 443 ? "" : ":${site.tls.port}"}%%{REQUEST_URI} [R=301,L]
%{endif~}
%{if !site.only_redirects~}
  CustomLog /var/log/apache2/${site.name}.access.log combined
%{if site.root != null~}
  DocumentRoot "${site.root}"
  RedirectMatch 404 /\.(?!well-known/)
  <Directory "${site.root}">
    Require all granted
    AllowOverride ${site.htaccess ? "All" : "None"}
%{if site.php != null~}
    DirectoryIndex index.php index.html
    FallbackResource /index.php
    CGIPassAuth on
%{endif~}
  </Directory>
%{endif~}
%{if site.php != null~}
  # Only scripts that exist are passed, so that /upload.jpg/x.php cannot run an upload. /x.php/y must also be allowed as /x.php.
  <FilesMatch \.php$>
    SetHandler "proxy:unix:${site.php}|fcgi://${site.name}"
    <If "! -f %%{REQUEST_FILENAME} || (-n %%{PATH_INFO} && !(%%{REQUEST_URI} =~ m#^(.+?\.php)/# && -U $1))">
      SetHandler none
    </If>
  </FilesMatch>
  # PHP caches the targets of links, so it would keep running the previous release after a link in the root has moved.
  # The loop runs in the background, so that a reload does not end it while the previous workers still need it.
  RewriteEngine on
  RewriteMap real_path "prg:/bin/sh -c 'exec 3<&0; while read -r path; do cd -P -- \"$path\" 2>/dev/null && pwd || echo NULL; done <&3 &'" www-data
  RewriteRule ^ - "[E=REAL_ROOT:$${real_path:${site.root}}]"
  ProxyFCGISetEnvIf "-n reqenv('REAL_ROOT') && reqenv('SCRIPT_FILENAME') =~ m#^(proxy:fcgi://[^/]*/?|)\Q${trimsuffix(site.root, "/")}\E(/.*)#" SCRIPT_FILENAME "$1%%{reqenv:REAL_ROOT}$2"
  ProxyFCGISetEnvIf "-n reqenv('REAL_ROOT')" DOCUMENT_ROOT "%%{reqenv:REAL_ROOT}"
%{if local.has_proxies~}
  ProxyFCGISetEnvIf "reqenv('FORWARDED_SCHEME') == 'https'" REQUEST_SCHEME https
  ProxyFCGISetEnvIf "reqenv('FORWARDED_SCHEME') == 'https' && req_novary('Host') !~ /:[0-9]+$/" SERVER_PORT 443
%{endif~}
  # Other PHP files, such as a.php.bak, would be served as source.
  RedirectMatch 404 (?!\.php(/|$))(?i)\.ph(p|ps|t|tml|ar)([^a-z]|$)
%{endif~}
%{if site.root != null && site.php == null && site.proxy == null && !can(regex("(?i)php|fcgi", jsonencode(var.modules))) && !can(regex("(?i)(Set|Add)Handler|fcgi", jsonencode(site.directives)))~}
  # Nothing runs PHP in this site, so scripts would be served as source.
  RedirectMatch 404 (?i)\.ph(p|ps|t|tml|ar)([^a-z]|$)
%{endif~}
%{if site.proxy != null || can(regex("(?i)ProxyPass", jsonencode(site.directives)))~}
  RequestHeader unset X-Forwarded-For
  RequestHeader unset X-Forwarded-Host
  RequestHeader set X-Forwarded-Proto ${site.tls == null ? "http" : "https"}
%{if local.has_proxies~}
  RequestHeader set X-Forwarded-Proto %%{FORWARDED_SCHEME}e env=FORWARDED_SCHEME
%{endif~}
%{endif~}
%{for directive in site.directives~}
  ${directive}
%{endfor~}
%{if site.proxy != null~}
%{if startswith(site.proxy, "https:")~}
  SSLProxyEngine on
%{endif~}
  AllowEncodedSlashes NoDecode
  ProxyPreserveHost on
  ProxyPass /.well-known/acme-challenge/ !
  ProxyPass / ${trimsuffix(site.proxy, "/")}/ nocanon upgrade=websocket
  ProxyPassReverse / ${trimsuffix(site.proxy, "/")}/
%{endif~}
%{endif~}
</VirtualHost>
%{endfor~}
EOT
}
