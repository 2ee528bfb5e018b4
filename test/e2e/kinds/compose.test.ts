/** Tests `compose` with the Compose 2, Docker and Podman of Debian 13. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { installCompose } from "../../support/lab/compose.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

const listChanges = (output: string) =>
  [...output.matchAll(/also (\w+) the service (\w+)/g)].map(([, verb, name]) => `${verb} ${name}`);

describeLab("compose", { timeout: 300_000 }, () => {
  const lab = labHosts(1);
  lab.useProfile("debian-13");
  const must = async (script: string) => (await lab.hosts[0].must(script)).trim();

  beforeAll(() => must(`${installCompose}\nsystemctl start podman.socket`).then(() => undefined), 500_000);

  function setUp(engine: string) {
    const fixture = createCircuitFixture(
      lab,
      `step "shop" {
        compose {
          name               = "shop"
          engine             = "${engine}"
          directory          = "/srv/${engine}"
          content            = file("compose.json")
          secret_environment = { PASSWORD = trimsuffix(file("password"), "\\n") }
        }
      }`,
    );
    const configure = (services: Readonly<Record<string, object>>, password = "HUSH") => {
      const entries = Object.entries(services).map(([name, one]) => [
        name,
        { image: "localhost/web:1", ...one },
      ]);
      const secrets = { password: { environment: "PASSWORD" } };
      const project = { services: Object.fromEntries(entries), secrets, volumes: { data: {} } };
      writeFileSync(join(fixture.directory, "compose.json"), JSON.stringify(project));
      writeFileSync(join(fixture.directory, "password"), password);
    };
    return {
      ...fixture,
      configure,
      apply: async () => listChanges(await fixture.run("apply -auto-approve")),
      inside: (service: string, command: string) =>
        must(`${engine} exec shop-${service}-1 /bin/busybox ${command}`),
      startOf: (service: string) =>
        must(`${engine} inspect --format '{{.State.StartedAt}}' shop-${service}-1`),
    };
  }

  test.for(["docker", "podman"])(
    "changes only the affected services with %s, and keeps volumes",
    async (engine) => {
      const { configure, apply, run, inside, startOf, state } = setUp(engine);
      const db = { env_file: ".env", volumes: ["data:/data"] };
      const web = { depends_on: ["db"] };
      const port = engine === "docker" ? "8081:80" : "8082:80";
      const password = `HUSH $A \${B} "c" 'd' #e\n\\n\\`;
      configure({ db, web, old: { ports: [port] }, debug: {} });
      expect(await apply()).toEqual(["creates db", "creates debug", "creates old", "creates web"]);
      await inside("db", "touch /data/kept");
      const started = await startOf("web");

      configure({ db, web, new: { ports: [port] }, debug: { profiles: ["off"] } }, password);
      expect(await apply()).toEqual(["recreates db", "removes debug", "creates new", "removes old"]);
      expect(await inside("db", `sh -c 'printf %s "$PASSWORD"'`)).toBe(password);
      expect(state()).not.toContain("HUSH");

      await must(`${engine} stop shop-db-1 && ${engine} rm -f shop-new-1`);
      await must(`chown nobody /srv/${engine}/.env`);
      expect(await run("plan", 1)).toMatch(/nobody/);
      await must(`chown deploy /srv/${engine}/.env && chmod 644 /srv/${engine}/.env`);
      const repair = await run("apply -auto-approve");
      expect(repair).toContain("The service db is stopped.");
      expect(repair).toContain("The owner or mode of .env differs.");
      expect(await must(`stat -c '%U %a' /srv/${engine}/.env`)).toBe("root 600");
      expect(listChanges(repair)).toEqual(["starts db", "creates new"]);
      expect(await startOf("web")).toBe(started);
      await run("plan -detailed-exitcode");

      await run("destroy -auto-approve");
      expect(
        await must(`${engine} ps -aq; ${engine} network ls | grep shop; find /srv -path "/srv/${engine}*"`),
      ).toBe("");
      expect(await must(`ls "$(${engine} volume inspect --format '{{.Mountpoint}}' shop_data)"`)).toBe(
        "kept",
      );
    },
  );

  test("restores a project with docker-compose.yml after a failed adoption", async () => {
    const { configure, apply, run, inside } = setUp("docker");
    const web = { image: "localhost/web:1", env_file: ".env", stop_signal: "KILL" };
    await must(`mkdir /srv/docker && cd /srv/docker
echo '${JSON.stringify({ services: { web } })}' >docker-compose.yml
echo PASSWORD=theirs >production.env && chown deploy: production.env && chmod 640 production.env && ln -s production.env .env`);
    onTestFinished(async () => void (await must("docker-compose -p shop down 2>&1; rm -r /srv/docker")));
    const readFiles = () =>
      must("cd /srv/docker; cat .env production.env; stat -c '%N %U:%G %a' .env *.env *compose*");
    const files = await readFiles();
    configure({ web: { ...web, command: ["/bin/busybox", "false"] }, added: { stop_signal: "KILL" } });

    const whileDown = await run("apply -auto-approve", 1);
    expect(await readFiles()).toBe(files);
    expect(await must("docker ps -aq")).toBe("");
    expect(whileDown).toContain("(exit status 6)");

    await must("cd /srv/docker && docker-compose -p shop up -d 2>&1");
    expect(await run("apply -auto-approve", 1)).toContain("(exit status 4)");
    expect(await readFiles()).toBe(files);
    expect(await must("docker ps -a --format '{{.Names}}'")).toBe("shop-web-1");
    expect(await inside("web", "sh -c 'echo $PASSWORD'")).toBe("theirs");

    configure({ web });
    expect(await apply()).toEqual(["recreates web"]);
  });

  test("follows secrets and shared containers, and restores the project after a failed update", async () => {
    const { configure, apply, run, inside } = setUp("docker");
    const check = (result: string) => ({ test: ["CMD", "/bin/busybox", result], interval: "1s", retries: 1 });
    const web = { secrets: ["password"], healthcheck: check("true") };
    const services = {
      job: { command: ["/bin/busybox", "echo", "ran"], network_mode: "none" },
      web: { ...web, depends_on: { job: { condition: "service_completed_successfully" } } },
      side: { network_mode: "service:web", command: ["/bin/busybox", "sleep", "999"], stop_signal: "KILL" },
    };
    configure(services);
    await apply();
    const countRuns = async () => Number(await must("docker logs shop-job-1 | grep -c ran"));
    expect(await countRuns()).toBe(1);
    // The exited container of a one-off command is not a failure of its service.
    await must("cd /srv/docker && docker-compose -p shop run -T --no-deps web /bin/busybox true </dev/null");
    configure(services, "HUSH-2");
    expect(await apply()).toEqual(["recreates side", "recreates web"]);

    for (const broken of [
      { healthcheck: check("false") },
      { healthcheck: undefined, command: ["/bin/busybox", "false"] },
    ]) {
      configure({ ...services, web: { ...services.web, ...broken } }, "HUSH-3");
      expect(await run("apply -auto-approve", 1)).toContain("(exit status 4)");
      expect(await inside("web", "cat /run/secrets/password")).toBe("HUSH-2");
      // Docker's error depends on whether "web" exits before, while or after "side" joins its network.
      expect(await must("cat /srv/docker/conn3x-failure.log")).toMatch(
        /unhealthy|exited|non running|ns\/net/,
      );
    }
    configure(services, "HUSH-2");
    expect(await apply()).toEqual([]);
    expect(await countRuns()).toBe(4);

    // Without their image, the previous services cannot be restored either.
    const lost = { image: "localhost/lost:1", pull_policy: "never" };
    await must("docker tag localhost/web:1 localhost/lost:1");
    configure({ web: lost });
    await apply();
    await must("docker rmi localhost/lost:1");
    configure({ web: { healthcheck: check("false") } });
    expect(await run("apply -auto-approve", 1)).toContain("(exit status 5)");
  });
});
