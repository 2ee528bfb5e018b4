/**
 * @module Tests a web server as it is used: behind HAProxy with TLS, and in front of PHP, a release and MariaDB. The
 * cases build on each other. The web server's host is also the client, so that its address differs from the balancer's.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { enableServerPackages } from "../../support/lab/base-files.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject, type LabProject } from "./lab-project.ts";

const page = (version: string) => `<?php
$answer = (new mysqli("localhost", "shop", "HUSH-database", "shop"))->query("SELECT 6 * 7")->fetch_column();
if ((require "$_SERVER[DOCUMENT_ROOT]/version.php") !== "${version}") exit("mixed releases");
if (isset($_GET["client"])) echo $_SERVER["HTTPS"] ?? "off", " $_SERVER[REQUEST_SCHEME] $_SERVER[SERVER_PORT] $_SERVER[REMOTE_ADDR]";
else echo "release ${version}, $answer", $_SERVER["PATH_INFO"] ?? "", isset($_POST["text"]) ? ", " . strlen($_POST["text"]) : "";`;

const tls = 'tls = { certificate = "/etc/ssl/shop.crt", key = "/etc/ssl/shop.key" }';
const createCertificate = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop \
-addext subjectAltName=DNS:shop.example.org,DNS:api.example.org -keyout /etc/ssl/shop.key -out /etc/ssl/shop.crt`;

/** This service returns the name that its client sent in the handshake, and the forwarded headers. */
const echoService = `echo = {
  port = 9443
  servers = {}
  ${tls}
  directives = ["http-request return status 200 content-type text/plain lf-string '%[ssl_fc_sni] %[hdr(x-forwarded-proto)] %[hdr(x-forwarded-for)]'"]
}`;

interface Stack {
  readonly release: string;
  readonly socket: string;
  /** Further attributes of the shop's site, further sites, and further arguments of the web server's module. */
  readonly site: string;
  readonly sites: string;
  readonly server: string;
  /** The same for HAProxy, and the port and options of its server. */
  readonly service: string;
  readonly balancer: string;
  readonly backend: string;
}

export function defineStackTests(server: "nginx" | "apache"): void {
  describeLab(`${server} between HAProxy and an application`, { timeout: 600_000 }, () => {
    const lab = labHosts(2);
    const balancer = () => lab.hosts[0];
    const web = () => lab.hosts[1];
    let project: LabProject;
    let stack: Stack = {
      release: "1",
      socket: "module.php.sockets.shop",
      site: "",
      sites: "",
      server: "",
      service: "",
      balancer: "",
      backend: "80",
    };

    function write({ release, socket, site, sites, service, backend, ...modules }: Stack): void {
      const services = [`shop = {\nport = 443\n${tls}\n${service}`, "plain = {\nport = 80"].map(
        (start, index) =>
          `${start}\ncheck_interval = "500ms"\nservers = { web = "${web().address}:${index === 0 ? backend : 80}" }\n}`,
      );
      project.write(
        "main.circuit.hcl",
        `circuit "lb" {
          hosts = { lb = { address = "${balancer().address}", user = "deploy", become = true } }
          module "haproxy" {
            source = "conn3x//haproxy"
            services = {\n${services.join("\n")}\n${echoService}\n}
            ${modules.balancer}
          }
        }
        circuit "web" {
          hosts = { web = { address = "${web().address}", user = "deploy", become = true } }
          module "mariadb" {
            source = "conn3x//mariadb"
            users = { shop = {} }
            databases = { shop = { owner = "shop" } }
            passwords = { shop = "HUSH-database" }
          }
          module "php" {
            source = "conn3x//php_fpm"
            extensions = ["mysql"]
            pools = { shop = {} }
          }
          module "shop" {
            source = "conn3x//release"
            path = "/srv/shop"
            release = "${release}"
            owner = "www-data"
            archive = { source = "shop-${release}.tar.gz", strip = 1 }
          }
          module "server" {
            source = "conn3x//${server}"
            sites = {
              shop = {
                names = ["shop.example.org"]
                root = "/srv/shop/current/public"
                php = ${socket}
                ${site}
              }
              ${sites}
            }
            ${modules.server}
          }
        }`,
      );
    }

    function apply(changes: Partial<Stack>, ...args: string[]): Promise<string> {
      stack = { ...stack, ...changes };
      write(stack);
      return project.apply(...args);
    }

    /** Applies changes that must fail, and returns the output as one line. */
    async function fail(changes: Partial<Stack>): Promise<string> {
      write({ ...stack, ...changes });
      return (await project.run(1, "apply", "-auto-approve")).replace(/[\s│]+/g, " ");
    }

    const curl = (url: string, options = "", address = balancer().address) =>
      web().must(`curl -sS --cacert /etc/ssl/shop.crt --connect-to ::${address}: ${options} '${url}'`);
    const shop = (path = "", options = "") => curl(`https://shop.example.org/${path}`, options);
    const showRedirect = "-o /dev/null -w '%{http_code} %{redirect_url}'";
    const expectRelease = (version: string) =>
      expect.poll(() => shop(), { timeout: 20_000 }).toBe(`release ${version}, 42`);

    beforeAll(async () => {
      project = createLabProject(mkdtempSync(join(tmpdir(), "conn3x-stack-")), lab.lab);
      for (const version of ["1", "2"]) {
        project.write("shop/public/index.php", page(version));
        project.write("shop/public/version.php", `<?php return "${version}";`);
        project.write("shop/public/help/index.html", "help");
        execFileSync("tar", ["-czf", `shop-${version}.tar.gz`, "shop"], { cwd: project.directory });
      }
      const setUp = `echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/lean\n${enableServerPackages}`;
      await Promise.all(lab.hosts.map((host) => host.must(`${setUp}\napt-get install -y curl openssl`)));
      const files = await web().must(`${createCertificate}; cat /etc/ssl/shop.crt /etc/ssl/shop.key`);
      await balancer().must("tee /etc/ssl/shop.crt >/etc/ssl/shop.key", files);
    }, 300_000);
    afterAll(() => rmSync(project.directory, { recursive: true, force: true }));

    test("installs the balancer before its servers exist, and then serves a site with names by default", async () => {
      expect(await apply({}, "-circuit", "lb")).not.toContain("Warning:");
      await apply({});
      await expectRelease("1");
      expect(await project.expectSettled()).not.toContain("Warning:");
    });

    test("runs a new release as soon as its link has moved", async () => {
      // Each process of the pool has its own cache.
      for (let request = 0; request < 5; request++) await shop();
      await apply({ release: "2" });
      expect(await shop()).toBe("release 2, 42");
      expect(await shop("index.php/a")).toBe("release 2, 42/a");
      expect(await shop("missing/page")).toBe("release 2, 42");
    });

    test("resolves the link for the requests that arrive during a reload", async () => {
      await web().must(`echo '<?php echo "$_SERVER[DOCUMENT_ROOT]\\n";' >/srv/shop/current/public/root.php`);
      const requests = "curl -s -H 'Host: shop.example.org' 'localhost/root.php?[1-1500]'";
      const unit = server === "nginx" ? server : "apache2";
      const roots = await web().must(
        `{ ${requests} & ${requests} & for n in 1 2 3; do systemctl reload ${unit}; sleep 1; done; wait; } | sort -u`,
      );
      expect(roots).toBe("/srv/shop/releases/2/public\n");
    });

    test("accepts as large a request as PHP does", async () => {
      await web().must("head -c 7000000 /dev/zero | tr '\\0' a >/tmp/text");
      expect(await shop("", "-F 'text=</tmp/text'")).toBe("release 2, 42, 7000000");
    });

    test("restores the balancer after a reload that takes its last server down", async () => {
      expect(await fail({ backend: "81" })).toMatch(/shop\/web 0 DOWN .*no server passes.*healthy again/);
      await expectRelease("2");
    });

    test("restores the web server after a reload that disconnects a site from its backend", async () => {
      expect(await fail({ socket: '"/run/wrong.sock"' })).toMatch(
        /shop worked before.* 50[23].*healthy again/,
      );
      await expectRelease("2");
    });

    test("accepts a maintenance page, and servers that are disabled on purpose", async () => {
      const directive = server === "nginx" ? "return 503;" : "Redirect 503 /";
      await apply({ site: `directives = ["${directive}"]` });
      await apply({ site: "" });
      await expectRelease("2");
      await apply({ backend: "80 disabled" });
      await apply({ backend: "80" });
      await expectRelease("2");
    });

    test("keeps serving after a second site is added, whose backend does not exist yet", async () => {
      const sites = 'api = { names = ["api.example.org"], proxy = "http://127.0.0.1:3000" }';
      expect(await apply({ sites })).not.toContain("Warning:");
      expect(await curl("http://api.example.org/", "-o /dev/null -w '%{http_code}'")).toMatch(/^50[23]$/);
      expect(await web().must("curl -s -0 -H Host: -o /dev/null -w '%{http_code}' localhost")).toBe("203");
      expect(await shop()).toBe("release 2, 42");
    });

    test("reports a check of a path that reaches no site, until it names one", async () => {
      const service = 'check_path = "/help/"';
      expect(await apply({ service })).toMatch(/shop\s+\(the[\s│]+check[\s│]+does[\s│]+not/);
      expect(await apply({ service: `${service}\ncheck_host = "shop.example.org"` })).not.toContain(
        "Warning:",
      );
      const log = `/var/log/${server === "nginx" ? server : "apache2"}/shop.access.log`;
      expect(await web().must(`cat ${log}`)).toContain('"GET /help/ HTTP/1.1" 200');
    });

    test("takes the client's address and scheme only from trusted proxies", async () => {
      expect(await shop("?client")).toBe(`off http 80 ${balancer().address}`);
      await apply({ server: `trusted_proxies = ["${balancer().address}"]` });
      const forged = "-H 'X-Forwarded-For: 192.0.2.1' -H 'X-Forwarded-Proto: https'";
      expect(await shop("?client", forged)).toBe(`on https 443 ${web().address}`);
      expect(await curl("http://shop.example.org/?client", forged)).toBe(`off http 80 ${web().address}`);
      expect(await curl("http://shop.example.org/?client", forged, "127.0.0.1")).toBe(
        "off http 80 127.0.0.1",
      );
      expect(await shop("help", showRedirect)).toBe("301 https://shop.example.org/help/");
      expect(await curl("http://shop.example.org/help", showRedirect)).toBe(
        "301 http://shop.example.org/help/",
      );

      await apply({ balancer: `trusted_proxies = ["${web().address}/32"]` });
      expect(await curl("http://shop.example.org/?client", forged)).toBe("on https 443 192.0.2.1");
      expect(await shop("?client")).toBe(`on https 443 ${web().address}`);
    });

    test("sends the site's name to an HTTPS backend", async () => {
      await apply({
        sites: `api = { names = ["api.example.org"], proxy = "https://${balancer().address}:9443" }`,
      });
      const forwarded = "-H 'X-Forwarded-For: 192.0.2.1' -H 'X-Forwarded-Proto: https'";
      expect(await curl("http://api.example.org/", forwarded)).toBe("api.example.org https 192.0.2.1");
      expect(await curl("http://api.example.org/", forwarded, "127.0.0.1")).toBe(
        "api.example.org http 127.0.0.1",
      );
    });

    test("redirects only the clients without TLS if the site has its own certificate", async () => {
      await apply({ site: tls.replace(" }", ", port = 8443 }") });
      expect(await shop()).toBe("release 2, 42");
      expect(await curl("http://shop.example.org/a?b", showRedirect)).toBe(
        "301 https://shop.example.org/a?b",
      );
      const forged = `${showRedirect} -H 'X-Forwarded-For: 192.0.2.1' -H 'X-Forwarded-Proto: https'`;
      expect(await curl("http://shop.example.org/a", forged, "127.0.0.1")).toBe(
        "301 https://shop.example.org:8443/a",
      );

      await apply({ backend: "8443 ssl verify required ca-file /etc/ssl/shop.crt" });
      expect(await shop("?client")).toBe(`on https 443 ${web().address}`);
      await project.expectSettled();
    });
  });
}
