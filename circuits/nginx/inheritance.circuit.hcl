# A block that has one add_header, proxy_set_header or fastcgi_param directive inherits none of that type. Such a block
# therefore repeats the inherited ones, except those whose names it sets itself.
locals {
  list_directive = "\\b(add_header|proxy_set_header|fastcgi_param)\\s+[\"']?([\\w-]+)[\"']?(?:\"(?:[^\"\\\\]|\\\\.)*\"|'[^']*'|[^;\"'])*;"
  nested_block   = "/(?:location|if|limit_except|server)\\b[^{;]*\\{(?:\\$\\{\\w+\\}|[^{}]|\\{[^{}]*\\})*\\}/"
  comment        = "/(?m)(^|[;{}])[ \\t]*#.*/"
  passes_request = "(?m)^[^#\\n]*_pass\\s"

  # Debian's file would repeat three of the module's headers, and pass on the client's X-Forwarded-For. This is its fourth.
  proxy_params = "/\\binclude\\s+(?:\\S*/)?proxy_params\\s*;/"
  real_address = "proxy_set_header X-Real-IP $$remote_addr;"

  # Each block has the module's own directives, the user's text, and the blocks from which it inherits.
  blocks = merge(
    {
      http = {
        parents  = []
        runs_php = false
        text     = join("\n", var.http_directives)
        defaults = <<-EOT
          proxy_set_header Host $host$requested_port;
          proxy_set_header Upgrade $http_upgrade;
          proxy_set_header Connection $connection_upgrade;
          proxy_set_header X-Forwarded-For $remote_addr;
          proxy_set_header X-Forwarded-Proto ${local.has_proxies ? "$client_scheme" : "$scheme"};
          add_header X-Content-Type-Options "nosniff" always;
        EOT
      }
    },
    { for name, site in local.sites : "site ${name}" => {
      parents  = ["http"]
      runs_php = false
      text     = replace(join("\n", site.directives), local.proxy_params, local.real_address)
      defaults = join("\n", [
        for header, value in merge(try(site.tls.hsts_seconds, 0) > 0 ? { Strict-Transport-Security = "max-age=${site.tls.hsts_seconds}" } : {}, site.headers) :
        "add_header ${header} \"${replace(value, "\"", "\\\"")}\" always;"
      ])
    } },
    merge([for name, site in local.sites : { for index, location in site.locations : "site ${name} ${index}" => {
      parents  = ["http", "site ${name}"]
      runs_php = site.php != null && !startswith(location.match, "^~") && !can(regex(local.passes_request, location.directives))
      text     = replace(trimspace(location.directives), local.proxy_params, local.real_address)
      defaults = ""
    } }]...),
  )

  php_parameters = {
    "fastcgi_param script_filename" = ["fastcgi_param SCRIPT_FILENAME $realpath_root$fastcgi_script_name;"]
    "fastcgi_param document_root"   = ["fastcgi_param DOCUMENT_ROOT $realpath_root;"]
    "fastcgi_param path_info"       = ["fastcgi_param PATH_INFO $php_path_info if_not_empty;"]
    "fastcgi_param http_proxy"      = ["fastcgi_param HTTP_PROXY \"\";"]
  }

  # The directives are keyed by their type and name, such as "add_header x-frame-options". Each block has one map
  # for the module's directives, and one for the user's.
  declared = { for id, block in local.blocks : id => [
    for text in [block.defaults, replace(replace(block.text, local.comment, "$1"), local.nested_block, "")] :
    { for match in regexall("(${local.list_directive})", text) : "${match[1]} ${lower(match[2])}" => match[0]... }
  ] }
  effective = { for id, block in local.blocks : id => merge(
    { for key, lines in merge(local.php_parameters, local.client_parameters) : key => lines if block.runs_php },
    flatten([for one in concat(block.parents, [id]) : local.declared[one]])...
  ) }
  types = { for id, block in local.blocks : id => concat(
    block.runs_php ? ["fastcgi_param"] : [],
    [for key in keys(merge(local.declared[id]...)) : split(" ", key)[0]],
  ) }

  # The text is cut after each opening brace, so that a nested block, such as an if, can inherit in the same way.
  directives = { for id, block in local.blocks : id => trimspace(join("\n", flatten([
    [for key, lines in local.effective[id] : lines if contains(local.types[id], split(" ", key)[0]) && !contains(keys(local.declared[id][1]), key)],
    join("", [for index, part in regexall("(?:\\$\\{|[^{])+\\{?|\\{", block.text) : join(" ", flatten([
      [
        for key, lines in local.effective[id] : lines if index > 0 &&
        can(regex("\\b${split(" ", key)[0]}\\s", split("}", replace(part, local.comment, "$1"))[0])) &&
        !can(regex("(?i)\\b${replace(key, " ", "\\s+[\"']?")}[\"']?\\s", split("}", replace(part, local.comment, "$1"))[0]))
      ],
      part,
    ]))]),
  ]))) }
}
