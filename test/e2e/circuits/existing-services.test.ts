/** Applies ready-made circuits to a host on which their software is already configured and serving. */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createServerProject } from "./server-project.ts";

const call = (name: string, settings = "") =>
  `module "${name}" {\nsource = "conn3x//${name}"\n${settings}\n}`;
const replace = "replace_existing = true";

describeLab("ready-made circuits on a host with a history", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  const must = (script: string) => lab.hosts[0].must(`set -e\n${script}`);

  /** Installs packages, and returns functions that take the body of the circuit. */
  async function setUp(packages: string) {
    const project = await createServerProject(lab.lab, lab.hosts);
    await must(`DEBIAN_FRONTEND=noninteractive apt-get install -y curl ${packages}`);
    async function run(body: string, status: number, ...args: string[]): Promise<string> {
      project.configure(body);
      return (await project.run(status, ...args)).replace(/[\s│]+/g, " ");
    }
    return {
      plan: (body: string) => run(body, 2, "plan", "-detailed-exitcode"),
      refuse: (body: string) => run(body, 1, "plan"),
      fail: (body: string) => run(body, 1, "apply", "-auto-approve"),
      async settle(body: string, ...args: string[]): Promise<void> {
        await run(body, 0, "apply", "-auto-approve", ...args);
        await project.expectSettled();
      },
    };
  }

  test("nginx names the sites that it would stop serving, and can keep them", async () => {
    const { plan, refuse, settle } = await setUp("nginx-light");
    const nginx = (settings = "") =>
      call("nginx", `sites = { shop = { names = ["shop"], root = "/srv" } }\n${settings}`);
    await plan(nginx());

    await must(`echo 'server { server_name wiki; return 200 wiki; }' >/etc/nginx/sites-enabled/wiki
      echo 'server { listen 80; server_name blog; return 200 blog; }' >/etc/nginx/conf.d/blog.conf
      echo 'server { listen 80; return 200 nameless; }' >/etc/nginx/conf.d/nameless.conf
      echo page >/var/www/html/page.html; systemctl reload nginx`);
    const refusal = await refuse(nginx());
    expect(refusal).toContain("replace_existing");
    expect(refusal.match(/\/etc\/nginx\/(conf\.d|sites-enabled)\/[\w.]+/g)).toEqual([
      "/etc/nginx/conf.d/nameless.conf",
      "/etc/nginx/sites-enabled/default",
      "/etc/nginx/sites-enabled/wiki",
    ]);
    await plan(nginx(replace));

    await must("rm /var/www/html/page.html /etc/nginx/conf.d/nameless.conf");
    await settle(nginx('http_directives = ["include /etc/nginx/sites-enabled/wiki;"]'));
    expect(await must("curl -sS -H 'Host: wiki' localhost; curl -sS -H 'Host: blog' localhost")).toBe(
      "wikiblog",
    );
    // The site is no longer foreign to a host that the module manages.
    await plan(nginx());
    await must("systemctl disable --now nginx");
  });

  test("apache and php_fpm name the sites and pools that they would stop, and php_fpm an override", async () => {
    const { plan, refuse, fail, settle } = await setUp("apache2 php-fpm");
    const apache = (settings = "") => call("apache", `sites = { shop = { root = "/srv" } }\n${settings}`);
    const php = (settings = "") =>
      call(
        "php_fpm",
        `pools = { shop = {} }\nsettings = { memory_limit = "64M", display_errors = "0" }\n${settings}`,
      );
    await plan(`${php()}\n${apache()}`);

    await must(`printf '<VirtualHost *:80>\\nSetHandler proxy:unix:/run/php/php8.2-fpm.sock|fcgi://a\\n</VirtualHost>\\n' >/etc/apache2/sites-enabled/wiki.conf
      sed 's/^.www.$/[wiki]/; s/fpm.sock/wiki.sock/' /etc/php/8.2/fpm/pool.d/www.conf >/etc/php/8.2/fpm/pool.d/wiki.conf
      echo 'memory_limit = 1G' >/etc/php/8.2/fpm/conf.d/zz-own.ini`);
    const sites = await refuse(apache());
    expect(sites).toContain("/etc/apache2/sites-enabled/wiki.conf");
    expect(sites).not.toContain("000-default");
    expect(await refuse(php())).toMatch(/pool\.d\/wiki\.conf \S+pool\.d\/www\.conf/);

    const both = `${php(replace)}\n${apache(replace)}`;
    expect(await fail(both)).toContain("memory_limit is overridden in /etc/php/8.2/fpm/conf.d/zz-own.ini");
    await must("echo 'memory_limit = 64M' >/etc/php/8.2/fpm/conf.d/zz-own.ini");
    await settle(both);
    await must("sed -i s/64M/32M/ /etc/php/8.2/fpm/conf.d/99-conn3x.ini");
    await settle(both, "-drift-only");
    await must("systemctl disable --now apache2");
  });

  test("haproxy, chrony and mail_relay name what they would stop serving", async () => {
    await must("echo 'postfix postfix/main_mailer_type select Internet Site' | debconf-set-selections");
    const { plan, refuse } = await setUp("haproxy postfix");
    await must(`printf 'frontend wiki\\n bind :81\\nlisten shop\\n bind :80,:82\\n' >>/etc/haproxy/haproxy.cfg
      mkdir -p /etc/chrony; printf 'allow 10.1.0.0/16\\nallow  10.2.0.0/16\\n' >/etc/chrony/chrony.conf
      systemd-run --unit chrony sleep 600; systemctl start postfix@-`);
    const modules = (settings = "") => [
      call("haproxy", `services = { shop = { port = 80, servers = {} } }\n${settings}`),
      call("chrony", `allow = ["10.2.0.0/16"]\n${settings}`),
      call("mail_relay", `relay = "smtp.invalid"\n${settings}`),
    ];
    const [haproxy, chrony, mail] = modules();
    expect(await refuse(haproxy!)).toMatch(/= true\. frontend wiki listen shop on :82(?! listen)/);
    expect(await refuse(chrony!)).toMatch(/= true\. allow 10\.1\.0\.0\/16(?! allow)/);
    expect(await refuse(mail!)).toContain("0.0.0.0:25");
    await plan(modules(replace).join("\n"));
  });

  test("mariadb names a file that opens the server to the network and overrides its settings", async () => {
    const { refuse, fail, settle } = await setUp("mariadb-server");
    const own = "/etc/mysql/mariadb.conf.d/99-own.cnf";
    await must(
      `printf '[mysqld]\\nbind-address = 0.0.0.0\\nmax-connections=10\\nport=3306\\n' >${own}; systemctl restart mariadb`,
    );
    const mariadb = (settings = "") => call("mariadb", `settings = { max_connections = 50 }\n${settings}`);
    expect(await refuse(mariadb())).toContain(`0.0.0.0:3306 (${own})`);
    const output = await fail(mariadb(replace));
    expect(output).toContain(`bind_address is overridden in ${own}. max_connections is overridden in ${own}`);
    expect(output).not.toMatch(/port is overridden|depends_on/);

    await must(`printf '[mysqld]\\nlocal-infile=0\\n[client]\\nport=1\\n' >${own}`);
    await settle(mariadb(replace));
    expect(await must("mariadb -Ne 'SELECT @@max_connections, @@bind_address'")).toBe("50\t127.0.0.1\n");
  });

  test("postgresql names the access rules that it would remove, and a file that overrides a setting", async () => {
    const { plan, refuse, fail, settle } = await setUp("postgresql");
    const directory = "/etc/postgresql/15/main";
    const postgresql = (settings = "") =>
      call("postgresql", `major_version = 15\nsettings = { work_mem = "8MB" }\n${settings}`);
    await plan(postgresql());
    await must(`echo 'host  wiki  wiki  10.0.0.0/8  ldap ldapserver=ldap.invalid ldapbasedn=a ldapbindpasswd=HUSH' >>${directory}/pg_hba.conf
      printf "work_mem = 1MB\\nlisten_addresses = '*'\\n" >${directory}/conf.d/own.conf; systemctl restart postgresql@15-main`);
    const refusal = await refuse(postgresql());
    expect(refusal).toMatch(/line \d+: host wiki wiki 10\.0\.0\.0\/8 ldap/);
    expect(refusal).toContain("0.0.0.0:5432");
    expect(refusal).not.toContain("HUSH");
    await must(`sed -i '$s/ldap .*/md5/' ${directory}/pg_hba.conf`);
    expect(await fail(postgresql(replace))).toContain(
      `work_mem is overridden in ${directory}/conf.d/own.conf`,
    );
    await must(`printf 'work_mem = 8192kB\\nlog_lock_waits = true\\n' >${directory}/conf.d/own.conf`);
    await settle(postgresql(replace));
  });

  test("redis names its network addresses, and a setting that CONFIG REWRITE has appended", async () => {
    const { refuse, fail, settle } = await setUp("redis-server");
    const redis = (size: string, settings = "") =>
      call("redis", `password = "HUSH-a-long-password"\nmax_memory = "${size}"\n${settings}`);
    await must(
      "sed -i 's/^bind .*/bind 0.0.0.0/; s/^appendonly no/appendonly yes/' /etc/redis/redis.conf; systemctl restart redis-server",
    );
    expect(await refuse(redis("64mb"))).toMatch(/appendonly yes .*0\.0\.0\.0:6379/);
    await settle(redis("64mb", replace));
    await must("REDISCLI_AUTH=HUSH-a-long-password redis-cli config rewrite");
    await settle(redis("64mb"));
    expect(await fail(redis("128mb"))).toContain("maxmemory is overridden in /etc/redis/redis.conf");
    await must(`sed -i '/Generated by CONFIG REWRITE/,$d' /etc/redis/redis.conf
      echo 'requirepass ""' >>/etc/redis/redis.conf; systemctl restart redis-server`);
    expect(await fail(redis("128mb"))).toContain("requirepass is overridden in /etc/redis/redis.conf");
  });

  test.each([
    [
      "unattended_upgrades",
      "/etc/apt/apt.conf.d/99-off",
      'APT::Periodic::Enable "0";',
      "APT::Periodic::Enable",
    ],
    ["fail2ban", "/etc/fail2ban/jail.local", "[sshd]\nmaxretry = 100", "sshd/maxretry"],
  ])("%s names an override in %s", async (name, path, content, setting) => {
    const { fail, settle } = await setUp("");
    await lab.hosts[0].must(`mkdir -p $(dirname ${path}); cat >${path}`, `${content}\n`);
    expect(await fail(call(name))).toContain(`${setting} is overridden in ${path}`);
    await must(`rm ${path}`);
    await settle(call(name));
  });

  test("docker and wireguard name the keys and peers that they would remove", async () => {
    const { refuse, fail } = await setUp("");
    const peer = "cHVibGljLWtleS1vZi1hbi1vbGQtaW50ZXJmYWNlISA=";
    await must(`mkdir -p /etc/docker /etc/wireguard
      echo '{ "bip": "10.9.0.1/24", "log-opts": { "max-size": "1m" } }' >/etc/docker/daemon.json
      printf '[Interface]\\n[Peer]\\nPublicKey = ${peer}\\n' >/etc/wireguard/wg0.conf`);
    expect(await refuse(call("docker"))).toMatch(/= true\. bip(?! log)/);
    // The keys of the mesh are known only after the apply has installed WireGuard.
    expect(await fail(call("wireguard", 'address = "10.8.0.1/24"\nuserspace = true'))).toContain(peer);
    expect(await must("cat /etc/wireguard/wg0.conf")).toContain(peer);
  });
});
