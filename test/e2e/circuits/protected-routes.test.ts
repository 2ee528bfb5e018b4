/** Checks that a protection which is added to a site of nginx or Apache keeps the site's routes. */
import { test } from "vitest";
import { enableServerPackages } from "../../support/lab/base-files.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { setUpCircuitScenarios } from "./circuit-scenarios.ts";
import { createServerProject } from "./server-project.ts";
import { installCurl } from "./service-scenarios.ts";

// The second line of the password file has the SHA-1 hash of "password".
const prepare = `set -e
mkdir -p /srv/shop /srv/files/private /var/lib/acme/webroot/.well-known/acme-challenge
echo token >/var/lib/acme/webroot/.well-known/acme-challenge/a
echo file >/srv/files/private/a
echo '<?php echo "app $_SERVER[REQUEST_URI]";' >/srv/shop/index.php
printf '# users\nal:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=\n' >/etc/logins`;

const calls = String.raw`
locals {
  login  = "auth_basic \"Staff; only\"; auth_basic_user_file /etc/logins; # no proxy_pass here"
  apache = "AuthType Basic\nAuthName staff\nAuthUserFile /etc/logins\nRequire valid-user\n</Location>"
}
module "php" {
  source = "conn3x//php_fpm"
  pools  = { shop = {} }

  settings = { "session.save_path" = "'2;/srv/sessions'" }
}
module "nginx" {
  source          = "conn3x//nginx"
  http_directives = ["limit_req_zone $binary_remote_addr zone=all:1m rate=100r/s;"]
  sites = {
    shop  = { root = "/srv/shop", php = module.php.sockets.shop, locations = { "/admin/" = local.login } }
    whole = { port = 81, root = "/srv/shop", php = module.php.sockets.shop, locations = { "/" = local.login } }
    proxy = { port = 82, proxy = "http://127.0.0.1", locations = {
      "/staff/"         = local.login
      "= /staff/login"  = "limit_req zone=all burst=50;"
      "/api/"           = "proxy_pass http://127.0.0.1/v1/;"
      "~ ^/api/keys/.+" = local.login
      "/files/"         = "alias /srv/files/;"
      "/files/private/" = local.login
    } }
  }
}
module "apache" {
  source = "conn3x//apache"
  sites = {
    shop  = { port = 90, root = "/srv/shop", php = module.php.sockets.shop, directives = ["<Location /admin/>", local.apache] }
    proxy = { port = 91, proxy = "http://127.0.0.1", directives = ["<Location />", local.apache] }
  }
}`;

/** Requests a URL without and then with the password. */
const request = (url: string) =>
  `curl -so /dev/null -w '%{http_code} ' 'localhost:${url}'; curl -sS -u al:password 'localhost:${url}'`;

describeLab("a protection in a web server's site", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  const { check, host } = setUpCircuitScenarios(lab, {});

  test("requires the password, and then serves the same route", async () => {
    await host().must(enableServerPackages);
    await installCurl(host());
    await host().must(prepare);
    const project = await createServerProject(lab.lab, [host()]);
    project.configure(calls);
    await project.apply();
    await check({
      "php-fpm8.2 -i | grep ^session.save_path": "session.save_path => 2;/srv/sessions => 2;/srv/sessions",
      [request("80/admin/users?a=b")]: "401 app /admin/users?a=b",
      [request("80/users")]: "200 app /users",
      [request("81/users")]: "401 app /users",
      [request("82/staff/users")]: "401 app /staff/users",
      [request("82/staff/login")]: "401 app /staff/login",
      [request("82/api/keys/a%20b%3F?c")]: "401 app /v1/keys/a%20b%3F?c",
      [request("82/files/private/a")]: "401 file",
      [request("90/admin/users?a=b")]: "401 app /admin/users?a=b",
      [request("91/users")]: "401 app /users",
      [request("81/.well-known/acme-challenge/a")]: "200 token",
      [request("91/.well-known/acme-challenge/a")]: "200 token",
    });
  });
});
