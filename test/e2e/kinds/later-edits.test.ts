/** End-to-end tests for steps that edit a file that an earlier step delivers. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { conn3xJson } from "../conn3x.ts";
import { converge, deliverers, publish, setUpDeliverers } from "./deliverers.ts";

const editors = {
  line: (path: string, value: string) => `line {\npath = "${path}"\nregexp = "^a="\nline = "a=${value}"\n}`,
  ini: (path: string, value: string) => `ini {\npath = "${path}"\nkey = "a"\nvalue = "${value}"\n}`,
};

describeLab("a later edit of a delivered file", () => {
  const lab = labHosts(1);
  beforeAll(() => lab.hosts[0]!.must(setUpDeliverers));

  for (const [deliverer, editor] of [
    ["tree", "line"],
    ["file", "ini"],
    ["archive", "line"],
    ["git", "ini"],
    ["download", "line"],
    ["fragments", "ini"],
  ] as const)
    test(`wins throughout the life cycle of ${deliverer} and ${editor}`, { timeout: 240_000 }, async () => {
      const [host, root] = [lab.hosts[0]!, `/srv/${deliverer}-${editor}`];
      const path = `${root}/app.conf`;
      const { directory } = createCircuitFixture(
        lab,
        `step "deliver" {\n${deliverers[deliverer](root)}\n}\n# EDIT`,
      );
      const circuit = join(directory, "main.circuit.hcl");
      const template = readFileSync(circuit, "utf8");
      const setEdit = (value: string) =>
        writeFileSync(
          circuit,
          template.replace("# EDIT", `step "edit" {\n${editors[editor](path, value)}\n}`),
        );
      const setSource = (text: string) => publish(host, directory, root, text);
      await setSource("a=1\nb=1\n");
      const events: readonly [name: string, change: () => unknown, expected: string][] = [
        ["create", () => setEdit("2"), "a=2\nb=1\n"],
        ["drift", () => host.must(`echo c=1 >>${path}`), "a=2\nb=1\n"],
        ["change the source", () => setSource("a=1\nb=2\n"), "a=2\nb=2\n"],
        ["change the edit", () => setEdit("3"), "a=3\nb=2\n"],
        ["remove the edit", () => writeFileSync(circuit, template), "a=1\nb=2\n"],
        ["add the edit", () => setEdit("4"), "a=4\nb=2\n"],
      ];
      for (const [name, change, expected] of events) {
        await change();
        await converge(directory);
        expect(await host.must(`cat ${path}`), name).toBe(expected);
      }
      expect(await conn3xJson(directory, "destroy", "-auto-approve")).toMatchObject({ status: 0 });
      await host.must(`test ! -e ${path}`);
    });

  test.for([{ name: "embedded", program: undefined }, ...findEngines().slice(0, 1)])(
    "applies several edits and hides a sensitive one with the $name engine",
    { timeout: 240_000 },
    async ({ name, program }) => {
      const [host, root] = [lab.hosts[0]!, `/srv/several-${name}`];
      const { directory, run } = createCircuitFixture(
        lab,
        `step "config" {\nfile {\npath = "${root}/\${host.name}.conf"\ncontent = file("source")\nmode = "0600"\n}\n}
step "lines" {\nfor_each = toset(["x"])\nline {\npath = step.config.path\nline = each.key\n}\n}
step "token" {\nini {\npath = "${root}/\${host.name}.conf"\nkey = "a"\nvalue = sensitive("HUSH")\n}\n}`,
      );
      const option = program === undefined ? "" : ` -engine=${program}`;
      for (const [source, drift] of [
        ["a=1\n", ":"],
        ["a=1\n", `sed -i '$a z' ${root}/*.conf`],
        ["a=1\nb=1\n", ":"],
      ] as const) {
        writeFileSync(join(directory, "source"), source);
        await host.must(drift);
        expect(await run(`apply -auto-approve${option}`)).not.toContain("HUSH");
        expect(await host.must(`cat ${root}/*.conf`)).toBe(`${source.replace("a=1", "a=HUSH")}x\n`);
        await run(`plan -detailed-exitcode${option}`);
      }
    },
  );

  test("runs the handler of a replacement that the delivering step has already applied", async () => {
    const { directory, run } = createCircuitFixture(
      lab,
      `step "config" {\nfile {\npath = "/srv/port.conf"\ncontent = "port=80\\n"\n}\n}
step "port" {\nreplace {\npath = "/srv/port.conf"\nregexp = "port=80"\nreplacement = file("port")\n}\nnotify = [handler.copy]\n}
handler "copy" {\ncommand {\nrun = "cat /srv/port.conf >>/srv/port.log"\n}\n}`,
    );
    for (const line of ["port=81", "port=82"]) {
      writeFileSync(join(directory, "port"), line);
      await run("apply -auto-approve");
    }
    expect(await lab.hosts[0]!.must("cat /srv/port.log")).toBe("port=81\nport=82\n");
  });

  for (const [name, kind, settings, edited] of [
    ["new line", "line", 'line = "debug=VALUE"', "a=1\ndebug=VALUE\n"],
    ["replaced line", "line", 'regexp = "^a="\nline = "a=VALUE"', "a=VALUE\n"],
    ["kept key", "ini", 'key = "a"\nvalue = "VALUE"\non_remove = "keep"', "a=VALUE\n"],
    ["replacement", "replace", 'regexp = "a=1"\nreplacement = "a=VALUE"', "a=VALUE\n"],
  ] as const)
    test(`plans and notifies the removal of a ${name}`, { timeout: 240_000 }, async () => {
      const [host, path] = [lab.hosts[0]!, `/srv/${name.replace(" ", "-")}.conf`];
      const { directory, run } = createCircuitFixture(
        lab,
        `step "config" {\nfile {\npath = "${path}"\ncontent = "a=1\\n"\n}\n}\n# EDIT
handler "copy" {\ncommand {\nrun = "cat ${path} >>${path}.log"\n}\n}`,
      );
      const circuit = join(directory, "main.circuit.hcl");
      const template = readFileSync(circuit, "utf8");
      const render = (value: string, when = true) =>
        `step "edit" {\nwhen = ${when}\n${kind} {\npath = "${path}"\n${settings.replace("VALUE", value)}\n}\nnotify = [handler.copy]\n}`;
      const apply = async (step: string, expected: string) => {
        writeFileSync(circuit, template.replace("# EDIT", step));
        const output = await run("apply -auto-approve");
        expect(await host.must(`cat ${path}.log 2>&1; rm -f ${path}.log`), output).toBe(expected);
        return output;
      };
      const withValue = (value: string) => edited.replace("VALUE", value);
      for (const removed of ["", render("2", false)]) {
        await apply(render("2"), withValue("2"));
        const output = await apply(removed, "a=1\n");
        expect(output).not.toContain("left on the host");
        if (kind !== "replace") expect(output).toMatch(/- ?(debug|a)=2/);
        await host.must(`test "$(cat ${path})" = a=1`);
      }
      await apply(render("2"), withValue("2"));
      await apply(render("3"), withValue("3"));
      await run("plan -detailed-exitcode");
    });
});
