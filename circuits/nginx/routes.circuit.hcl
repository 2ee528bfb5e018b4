# nginx applies only one location to a request, so a location that only adds a protection would lose the route of its
# path. Such a location therefore repeats the directives of the prefixes that enclose it, except those that it sets itself.
locals {
  statement  = "((\\w+)(?:\"(?:[^\"\\\\]|\\\\.)*\"|'[^']*'|\\$\\{\\w+\\}|[^;{\"'])*(?:;|\\{(?:\\$\\{\\w+\\}|[^{}]|\\{[^{}]*\\})*\\}))"
  protection = "^(access|limit_(req|conn|except)|valid_referers)$"
  route      = "^(\\w+_pass|try_files|root|alias|return|rewrite|stub_status|empty_gif)$"

  # The site's own route comes first, because an entry for "/" can be a protection too.
  parsed_locations = { for name, site in local.listed_sites : name => [
    for location in concat([{ match = "/", directives = local.routes[name] }], site.locations) : {
      is_prefix = can(regex("^(\\^~\\s*)?/", location.match))
      path      = try(regex("^(?:\\^~|=)?\\s*(/\\S*)", location.match)[0], regex("^~\\*?\\s*\"?\\^(/[\\w/-]*)[^|]*$", location.match)[0], startswith(location.match, "@") ? "" : "/")
      statements = [for found in regexall(local.statement, replace(location.directives, local.comment, "$1")) : {
        text = found[0]
        key = (
          can(regex("^(auth_basic.*|auth_request|allow|deny|satisfy)$", found[1])) ? "access" :
          can(regex("^(if|include|set|error_page|\\w+_header|\\w+_param)$", found[1])) ? found[0] : found[1]
        )
      } if found[1] != "location"]
    }
  ] }
  keyed_locations = { for name, locations in local.parsed_locations : name => [for index, location in locations : merge(location, {
    keys = location.statements[*].key
    rank = length(location.path) * 10000 + index + (location.is_prefix ? 0 : 5000)
    inherits = index > 0 && !anytrue([for one in location.statements : can(regex(local.route, one.key))]) && (
      location.is_prefix && location.path == "/" || anytrue([for one in location.statements : can(regex(local.protection, one.key))])
    )
  })] }
  enclosing = { for name, locations in local.keyed_locations : name => [for location in slice(locations, 1, length(locations)) : {
    location = location
    outer    = [for outer in locations : outer if location.inherits && outer.is_prefix && outer.rank < location.rank && startswith(location.path, outer.path)]
  }] }

  # The search ends at the longest prefix with a route. A return is not repeated, because it would precede the protection.
  inherited = { for name, entries in local.enclosing : name => [for entry in entries : flatten([
    for outer in entry.outer : [
      for one in outer.statements : replace(
        # The path in these two directives replaces the prefix of their own location.
        replace(one.text, "/^(alias\\s+\"?[^\\s\";]+)/", "$${1}${trimprefix(entry.location.path, outer.path)}"),
        "/^proxy_pass\\s+(https?://(?:[\\w.-]+|\\[.*\\])(?::\\d+)?)(/[^\\s$;]*)\\s*;/",
        "rewrite \"(?s)^\\Q${outer.path}\\E(.*)\" $${2}$$1 break; proxy_pass $${1};",
      ) if one.key != "return" && !contains(flatten([entry.location.keys, [for inner in entry.outer : inner.keys if inner.rank > outer.rank]]), one.key)
    ] if !anytrue([for inner in entry.outer : inner.rank > outer.rank && !inner.inherits])
  ])] }

  sites = { for name, site in local.listed_sites : name => merge(site, {
    locations = [for index, location in site.locations : {
      match      = location.match
      directives = join("\n", [location.directives], local.inherited[name][index])
    }]
  }) }
}
