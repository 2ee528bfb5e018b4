variables {
  pools = { shop = {} }
}

host "debian" {
  mock {}
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "uses_the_version_of_the_release" {
  hosts = ["debian"]
  variables {
    extensions = ["gd"]
  }
  assert {
    condition     = toset(step.packages.names) == toset(["php8.2-fpm", "php8.2-gd"]) && step.service.name == "php8.2-fpm"
    error_message = "Debian 12 must get PHP 8.2."
  }
}

run "renders_a_pool_for_another_version" {
  hosts = ["debian"]
  variables {
    php_version = "8.4"
    pools       = { shop = { user = "shop", settings = { pm = "static" }, environment = { PRICE = "\"5$\"" } } }
  }
  assert {
    condition     = step.pools.path == "/etc/php/8.4/fpm/php-fpm.conf" && output.sockets.shop == "/run/php-fpm-shop.sock"
    error_message = "The version must change the path of the file, but not that of the socket."
  }
  assert {
    condition     = alltrue([for line in ["[shop]", "user = shop", "pm = static", "env[PRICE] = \"\\\"5\\$\\\"\""] : contains(split("\n", step.pools.content), line)])
    error_message = "The pool must have its user, its settings and a quoted environment."
  }
}

run "rejects_invalid_values" {
  hosts = ["debian"]
  variables {
    pools       = { shop = { settings = { listen = "9000" } } }
    extensions  = ["php-gd"]
    php_version = "8"
  }
  expect_failures = [var.pools, var.extensions, var.php_version]
}

run "rejects_other_systems" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
