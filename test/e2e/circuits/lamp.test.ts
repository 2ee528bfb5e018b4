/** Tests PHP-FPM, MariaDB and Apache together on one host, with the examples in their READMEs. */
import { beforeAll, expect, test } from "vitest";
import { enableServerPackages } from "../../support/lab/base-files.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import {
  type CircuitScenario,
  defineUpgradeAndRemovalTests,
  setUpCircuitScenarios,
} from "./circuit-scenarios.ts";
import { installCurl } from "./service-scenarios.ts";

const prepareShop = `set -e; apt-get install -y openssl
mkdir -p /srv/shop /var/lib/acme/webroot/.well-known/acme-challenge; cd /srv/shop
echo token >/var/lib/acme/webroot/.well-known/acme-challenge/a
echo '<?php echo "$_SERVER[REQUEST_URI] ", getenv("APP_ENV"), " ", ini_get("memory_limit"), " ", ini_get("post_max_size");' >index.php
echo '<?php echo (new mysqli("localhost", "shop", $_POST["p"], "shop"))->query("SELECT @@max_connections")->fetch_column();' >sql.php
echo '<?php echo 6 * 7;' | tee upload.jpg a.php.bak a.phtml a.PHP >.env
mkdir denied files; echo '<?php echo "ran";' | tee denied/x.php >files/x.php
for name in shop other; do
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout /etc/ssl/$name.key -out /etc/ssl/$name.crt
done`;

const curl = "curl -sS --cacert /etc/ssl/shop.crt";
const status = `${curl} -o /dev/null -w '%{http_code}'`;
const connectionLimit = `${curl} -d p=HUSH-database https://localhost/sql.php`;
const units = (unit: string) => `systemctl is-active ${unit}; systemctl is-enabled ${unit}`;

const scenarios: Readonly<Record<string, CircuitScenario>> = {
  php_fpm: {
    packages: ["php8.2"],
    works: { [`${curl} -L 'localhost/a%20b?c'`]: "/a%20b?c production 256M 16M" },
    upgrade: { production: 'a \\"b\\" $${HOME};' },
    upgraded: { [`${curl} https://localhost/`]: '/ a "b" ${HOME}; 256M 16M' },
    removed: { [units("php8.2-fpm")]: "inactive\ndisabled" },
  },
  mariadb: {
    packages: ["mariadb"],
    works: {
      [connectionLimit]: "50",
      "mariadb -u shop -pwrong": /Access denied/,
      "runuser -u nobody -- mariadb -u root": /Access denied/,
      "mariadb -Ne \"SELECT 1 FROM mysql.user WHERE user = ''; SHOW DATABASES LIKE 'test'\"": "",
      "runuser -u backup -- mariadb -u backup shop -e 'CREATE TABLE a (b int)'": /CREATE command denied/,
      "ss -Hltn sport = :3306 | awk '{ print $4 }'": "127.0.0.1:3306",
    },
    upgrade: { "= 50": "= 60", ', grants = { shop = ["SELECT", "LOCK TABLES"] }': "" },
    upgraded: { [connectionLimit]: "60", "runuser -u backup -- mariadb -u backup shop": /Access denied/ },
    removed: { "mariadb -u shop -pHUSH-database shop -Ne 'SELECT 1'": "1" },
  },
  apache: {
    packages: ["apache2"],
    works: {
      [`for name in localhost api.example.org other; do ${curl} -H "Host: $name" localhost/.well-known/acme-challenge/a; done`]:
        "token\ntoken\ntoken",
      [`for path in .env upload.jpg/a.php server-status; do ${status} https://localhost/$path; echo; done`]:
        "404\n404\n403",
      [`for path in a.php.bak a.phtml a.PHP; do ${status} https://localhost/$path; done`]: "404404404",
      [`${status} -H 'Host: other' localhost`]: "403",
    },
    upgrade: { "api = {": 'files = { port = 3000, root = "/srv/shop" }\napi = {' },
    upgraded: {
      [`${curl} -H 'Host: api.example.org' localhost/upload.jpg`]: "<?php echo 6 * 7;",
      [`${status} -H 'Host: api.example.org' localhost/index.php`]: "404",
    },
    removed: { [units("apache2")]: "inactive\ndisabled" },
  },
};

describeLab("ready-made circuits for PHP applications", { timeout: 600_000 }, () => {
  const stage = setUpCircuitScenarios(labHosts(1), scenarios);

  beforeAll(async () => {
    await stage.host().must(enableServerPackages);
    await installCurl(stage.host());
    await stage.host().must(prepareShop);
  });

  test("serves a page from the database after one apply, and neither prints nor stores the password", async () => {
    const output = await stage.configure().apply();
    expect(output + stage.place().read("terraform.tfstate")).not.toContain("HUSH");
    expect(output.match(/Warning:.{0,1200}/s)?.[0]).toBeUndefined();
    await stage.checkAll("works");
    await stage.place().expectSettled();
  });

  test.each(Object.keys(scenarios))("the README transcript of %s matches the real output", (name) =>
    stage.place().follow(`circuits/${name}`),
  );

  // These changes pass the programs' own validation. MariaDB logs its error after many other lines.
  test.each([
    ["php_fpm", { '"pm.max_children" = 20': '"listen.acl_users" = "missing"' }, "cannot get uid"],
    ["mariadb", { "max_connections = 50": 'innodb_page_size = "4k"' }, "[ERROR] Aborting"],
    ["apache", { "shop.key": "other.key" }, "could not reload the service apache2"],
  ])("restores a configuration with which %s does not start", async (name, edits, cause) => {
    const output = await stage.configure({ [name]: edits }).run(1, "apply", "-auto-approve");
    expect(output).toContain(cause);
    expect(output).toContain("the service is healthy again");
    await stage.check(scenarios[name]!.works);
  });

  // The names are not in DNS, and the host does not trust the shop's certificate.
  test("apache restores a wrong backend port that fails a health URL", async () => {
    const withBackend = (port: number) =>
      stage.configure({
        apache: {
          sites: 'health_urls = ["https://shop.example.org/", "http://api.example.org/upload.jpg"]\nsites',
          "127.0.0.1:3000": `127.0.0.1:${port}`,
          ...scenarios.apache!.upgrade,
        },
      });
    await withBackend(3000).apply();
    const output = await withBackend(3001).run(1, "apply", "-auto-approve");
    expect(output.replace(/[\s│]+/g, " ")).toMatch(/upload\.jpg: .*503.*is healthy again/);
    await stage.check(scenarios.apache!.upgraded!);
  });

  test("apache runs no script that the directives deny or turn off", async () => {
    const directives = [
      "<LocationMatch ^/denied/.*php$>\nRequire all denied\n</LocationMatch>",
      "<Directory /srv/shop/files>\n<FilesMatch php$>\nSetHandler none\n</FilesMatch>\n</Directory>",
    ];
    const edits = {
      "php ": `directives = ${JSON.stringify(directives)}\nphp `,
      ...scenarios.apache!.upgrade,
    };
    await stage.configure({ apache: edits }).apply();
    await stage.check({
      [`for path in denied/x.php denied/x.php/y; do ${status} https://localhost/$path; done`]: "403404",
      [`${curl} https://localhost/files/x.php`]: '<?php echo "ran";',
      [`${curl} https://localhost/index.php/a`]: /^\/index.php\/a production/,
    });
  });

  defineUpgradeAndRemovalTests(stage);
});
