/** Causes each condition that `conn3x health` reports. The host's own tools supply the expected values. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { HealthSummary } from "../../../src/cli/health/health-report.ts";
import type { HealthCheck } from "../../../src/survey/index.ts";
import { followPage } from "../../integration/cli/follow-page.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createServerProject } from "../circuits/server-project.ts";
import { publishFunctions } from "../kinds/apt-test-repository.ts";

/** Gives a host a security repository without updates, as a freshly patched Debian has. */
const addSecurityRepository = `${publishFunctions}
for name in x-lib x-held x-tool; do c3x_pk $name 1; done; publish main-security
apt-get -q update; apt-get -qy install x-lib x-held x-tool`;

/** Defines `issue NAME DAYS`, which writes a certificate that was issued 80 days ago, and its key, to /root. */
const issueFunction = String.raw`set -e
issue() {
  cd /root; : >index; printf '[ca]\ndefault_ca=d\n[d]\ndatabase=index\nnew_certs_dir=/tmp\nrand_serial=yes\ndefault_md=sha256\npolicy=p\n[p]\ncommonName=supplied\n' >ca.cnf
  openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $1.key -subj /CN=$1 -out $1.csr
  openssl ca -batch -notext -config ca.cnf -selfsign -keyfile $1.key -in $1.csr -out $1.crt \
    -startdate $(date -ud '-80 days' +%Y%m%d%H%M%SZ) -enddate $(date -ud "$2 days" +%Y%m%d%H%M%SZ)
}`;

const listChangedFiles =
  "find /etc /usr /root /var/lib /var/cache /var/tmp -newer /run/mark ! -type d; ls -A /var/tmp";

describeLab("conn3x health", { timeout: 300_000 }, () => {
  const lab = labHosts(2);
  lab.useProfile("debian-13");

  async function createProject(count: 1 | 2) {
    const hosts = lab.hosts.slice(0, count);
    await Promise.all(hosts.map((host) => host.reset()));
    const project = await createServerProject(lab.lab, hosts);
    await Promise.all(hosts.map((host) => host.must(addSecurityRepository)));
    project.configure("");
    const health = async (status: number, ...args: string[]): Promise<HealthSummary> =>
      JSON.parse(await project.run(status, "health", "-json", ...args));
    return { ...project, health, must: (text: string) => lab.hosts[0].must(text) };
  }

  const select = ({ findings }: HealthSummary, check: HealthCheck) =>
    findings.filter((one) => one.check === check);
  const listNames = (summary: HealthSummary, check: HealthCheck) =>
    select(summary, check).map(({ name }) => name);

  test("finds nothing on a healthy host, reports each condition, and changes nothing", async () => {
    const { health, run, must, directory } = await createProject(2);
    expect(await health(0)).toMatchObject({
      findings: [],
      unchecked: [],
      package_lists: [{ age_days: 0, hosts: ["web1", "web2"] }],
    });
    const countRequests = async (status: number) =>
      (await run(status, "health", "-limit=web1", "-v")).match(/survey/g)!.length;
    const healthyRequests = await countRequests(0);

    for (const host of lab.hosts) await host.must("touch /run/reboot-required");
    await must(`${publishFunctions}
      c3x_pk x-lib 2; c3x_pk x-held 2; publish main-security; c3x_pk x-tool 2; publish main
      apt-get -q update; apt-mark hold x-held
      systemd-run --wait --unit=crashed false || :
      cp /usr/lib/*/libz.so.1 /usr/lib/libshared.so
      systemd-run --service-type=exec --unit=stale -p PrivateTmp=yes -E LD_PRELOAD=/usr/lib/libshared.so sleep infinity
      until grep -q libshared /proc/$(systemctl show --value -p MainPID stale)/maps; do sleep 0.1; done
      cp /usr/lib/libshared.so /usr/lib/new.so; mv /usr/lib/new.so /usr/lib/libshared.so
      for name in 'full 1' inodes enough frozen; do mkdir "/mnt/$name"; mount -t tmpfs -o size=400k,nr_inodes=20 none "/mnt/$name"; done
      head -c 372k /dev/zero >'/mnt/full 1/f'; head -c 360k /dev/zero >/mnt/enough/f; head -c 400k /dev/zero >/mnt/frozen/f
      mount -o remount,ro /mnt/frozen; cd /mnt/inodes; touch $(seq 18)
      printf '#!/bin/sh\\nexec /usr/bin/date -d "-630 seconds" "$@"\\n' >/usr/local/bin/date; chmod +x /usr/local/bin/date`);
    const before = await must(`touch /run/mark; ${listChangedFiles}`);
    const summary = await health(2);
    expect(await must(listChangedFiles)).toBe(before);
    expect(await countRequests(2)).toBe(healthyRequests);

    const judge = async (command: string) => (await must(command)).trim().split("\n");
    expect(listNames(summary, "security_update")).toEqual(
      await judge("apt list --upgradable 2>/dev/null | sed -n 's,/main-security.*,,p'"),
    );
    expect(select(summary, "security_update").map(({ detail }) => detail)).toEqual([
      "is held below 2",
      "1 -> 2",
    ]);
    expect(select(summary, "reboot")).toMatchObject([{ hosts: ["web1", "web2"] }]);
    expect(listNames(summary, "failed_unit")).toEqual(
      await judge("systemctl show --state=failed --value -p Id '*' | grep ."),
    );
    expect(
      select(summary, "file_system").map(({ name, detail }) => `${detail!.split(" ")[0]}${name}`),
    ).toEqual(
      await judge(
        "{ df --output=pcent,target '/mnt/full 1'; df --output=ipcent,target /mnt/inodes; } | sed -n 's,^ *\\(.*%\\) /,\\1/,p'",
      ),
    );
    expect(select(summary, "clock")).toMatchObject([
      { detail: "10m behind the controller", hosts: ["web1"] },
    ]);
    expect(summary.unchecked).toEqual([]);
    await followPage("guides/drift-and-history.md", {
      section: "See what needs attention",
      directory,
      ours: (text) => text,
      run: (args) => run(2, ...args),
    });

    await must("rm /usr/local/bin/date; apt-get -qy install needrestart");
    const outdated = await judge("needrestart -b -l -r l | sed -n 's/^NEEDRESTART-SVC: //p'");
    expect(outdated).toContain("stale.service");
    expect(listNames(summary, "outdated_service")).toEqual(outdated);
    expect(listNames(await health(2), "outdated_service")).toEqual(outdated);
  });

  test("reports the managed certificates that expire soon, and prints metrics that promtool accepts", async () => {
    const { health, run, must, configure, apply, write, read, directory } = await createProject(1);
    await must(
      `apt-get -qy install openssl promtool\n${issueFunction}\nissue soon 2; issue gone -1; issue late 200`,
    );
    await must(`set -e; cd /root
      openssl x509 -in soon.crt -outform der -out soon.der; openssl x509 -in late.crt -outform der -out late.cer
      openssl req -x509 -key late.key -subj /CN=issuer -days 3 -out issuer.crt
      openssl x509 -req -in soon.csr -CA issuer.crt -CAkey late.key -days 200 -out leaf.crt`);
    const cat = (names: string) => must(`cd /root; cat ${names}`);
    write("both", await cat("soon.key soon.crt"));
    write("windows", `\uFEFF${(await cat("gone.crt")).replaceAll("\n", "\r\n")}`);
    write("late", await cat("late.crt"));
    write("bundle", await cat("gone.crt late.crt"));
    write("key", await cat("soon.key"));
    write("tree/site.pem", await cat("soon.crt"));
    write("tree/placeholder.crt", "");
    write("chain", await cat("leaf.crt issuer.crt"));
    for (const name of ["soon.der", "late.cer"])
      writeFileSync(join(directory, "tree", name), Buffer.from(await must(`base64 /root/${name}`), "base64"));
    const file = (name: string, path = `/srv/${name}.pem`) =>
      `step "${name}" {\nfile {\npath = ${JSON.stringify(path)}\nsource = "${name}"\nmode = "0600"\n}\n}`;
    configure(`${[file("both", '/srv/a "b\\ é'), file("windows"), file("late", "/srv/late.crt"), file("bundle"), file("chain"), file("key")].join("\n")}
      step "tree" {\ntree {\npath = "/srv/tree"\nsource = "tree"\n}\n}
      module "certificates" {\nsource = "conn3x//certificates"\nauthority_host = "web1"\nvalid_days = 7\ncertificates = { shop = {}, mail = {} }\n}
      step "acme" {\ncustom {\nname = "/etc/letsencrypt/live/shop"\nwant = "x"\nread = "test -d $CONN3X_NAME && echo x"
      update = "mkdir -p $CONN3X_NAME; ln -s /root/soon.crt $CONN3X_NAME/fullchain.pem"\n}\n}`);
    await apply();
    await must("cp /root/gone.crt /etc/ssl/*/shop.crt");
    const summary = await health(2);
    const found = select(summary, "certificate");
    expect(found.map(({ step }) => step).toSorted()).toEqual([
      "web/acme",
      "web/both",
      expect.stringMatching(/^web\/certificates\/certificate/),
      "web/chain",
      "web/tree",
      "web/tree",
      "web/windows",
    ]);
    for (const { name, expires } of found) {
      const path = name === "/srv/chain.pem" ? "/root/issuer.crt" : name;
      const end = await must(`openssl x509 -noout -enddate -in '${path}' | cut -d= -f2`);
      expect(new Date(expires!)).toEqual(new Date(end));
    }
    expect(summary.unchecked).toEqual([]);

    await must("sed -i 3d /srv/late.crt; rm /root/soon.crt");
    expect((await health(2)).unchecked.map(({ reason }) => reason.split(" ")[0])).toEqual([
      "/etc/letsencrypt/live/shop/fullchain.pem",
      "/srv/late.crt",
    ]);

    const checkMetrics = (text: string) => must(`promtool check metrics <<'END'\n${text}END`);
    const metrics = await run(2, "health", "-format=prometheus");
    await checkMetrics(metrics);
    expect(metrics).toContain(
      'conn3x_health_findings{workspace="default",host="web1",check="certificate"} 6\n',
    );
    expect(metrics).toContain(
      'conn3x_health_complete{workspace="default",host="web1",check="certificate"} 0\n',
    );
    await run(2, "health", "-format=prometheus", "-out=health.prom");
    expect(read("health.prom")).toBe(metrics);
    await run(2, "drift");
    const status = await run(0, "status", "-format=prometheus");
    await checkMetrics(status);
    expect(status).toContain('conn3x_status_state{workspace="default",host="web1",state="drifted"} 1\n');
  });

  test("never shows a host or a source that could not be read as fine", async () => {
    const { health, run, must, write, read } = await createProject(1);
    const listGaps = async () => (await health(3)).unchecked.map(({ check }) => check);
    for (const [program, checks] of [
      ["systemctl", ["failed_unit"]],
      ["date", ["clock"]],
      ["apt-get", ["security_update"]],
    ] as const) {
      await must(`ln -s /usr/bin/false /usr/local/bin/${program}`);
      expect(await listGaps(), program).toEqual(checks);
      await must(`rm /usr/local/bin/${program}`);
    }
    await must("mount -t tmpfs -o nr_inodes=1 none /var/tmp");
    expect(await health(2)).toMatchObject({
      findings: [{ name: "/var/tmp" }],
      unchecked: [{ check: "security_update" }],
    });
    await must("umount /var/tmp");
    await must("touch -d '9 days ago' /var/lib/apt/lists/*security*Release");
    const outdated = await health(3);
    expect(outdated).toMatchObject({
      unchecked: [{ reason: expect.stringContaining("over 7 days old") }],
      package_lists: [{ age_days: 9 }],
    });
    await must(outdated.unchecked[0]!.reason.split("Run ")[1]!);
    // Over HTTP, apt leaves the time of an unchanged list as it is.
    await must("touch -d '9 days ago' /var/lib/apt/lists/*security*Release");
    expect(await health(0)).toMatchObject({ package_lists: [{ age_days: 0 }] });
    const login = [
      "-user=deploy",
      `-private-key=${lab.lab.keyFile}`,
      `-known-hosts=${lab.lab.knownHostsFile}`,
    ];
    const stateless = ["health", `-host=${lab.hosts[0].address}`, ...login];
    expect(await run(0, ...stateless)).toContain("The certificate check needs a state");
    expect(await run(0, ...stateless, "-format=prometheus")).not.toContain('check="certificate"');
    await must("rm /etc/apt/sources.list.d/main-security.list; apt-get -q update");
    expect(await run(3, "health")).toContain("no security repository");
    await must("rm /var/lib/apt/lists/*_*");
    expect(await run(3, "health")).toContain("apt has no package lists");

    const hosts = `a = { address = "${lab.hosts[0].address}", user = "plain" }, b = { address = "${lab.hosts[1].address}", port = 1 }`;
    write("main.circuit.hcl", `circuit "web" {\nhosts = { ${hosts} }\non_unreachable = "skip"\n}\n`);
    expect(await health(3)).toMatchObject({ read_hosts: [], unread_hosts: ["a", "b"] });
    await run(3, "health", "-format=prometheus", "-out=health.prom");
    expect(read("health.prom")).toMatch(/^conn3x_health_complete.*host="b".* 0$/m);
    expect(read("health.prom")).not.toMatch(/^conn3x_health_findings/m);
    write("main.circuit.hcl", "circuit {");
    expect(await run(3, ...stateless)).toContain("Checked 1 host,");
    expect(await run(1, "health", "-format=prometheus", "-json")).toContain("Conflicting options");
    await run(1, "health", "-format=prometheus", "-out=health.prom");
    expect(read("health.prom")).toContain('conn3x_health_success{workspace="default"} 0\n');
  });
});
