/** Tests step names in place of addresses with the embedded engine. */
import { expect, test, vi } from "vitest";
import { defineStepNameTests, useStepNameSite } from "./step-names-suite.ts";

vi.setConfig({ testTimeout: 120_000 });

const site = useStepNameSite("embedded");
const { run, edit, addresses } = site;

defineStepNameTests(site);

test.each([
  [["web/step.config"], 'conn3x_file.web__config["web1"] conn3x_file.web__config["web2"]'],
  [["web / blog", "-limit=web2"], 'module.web__blog.conn3x_file.site__index["web2"]'],
  [["web/blog/index", "-limit=web2"], 'module.web__blog.conn3x_file.site__index["web2"]'],
  [["w*/re*", "-limit=canary"], 'conn3x_command_action.web__reload["web1"]'],
  [["conn3x_file.web__config", "-limit=web2"], 'conn3x_file.web__config["web2"]'],
  [['conn3x_file.web__pages["web1/b/c"]'], 'conn3x_file.web__pages["web1/b/c"]'],
])("state list %j prints %s", async (args, expected) => {
  expect((await run(0, "state", "list", ...args)).trim()).toBe(expected);
});

test("state show and state rm find a step and a host that are no longer configured", async () => {
  edit('step "pages"', 'step "documents"');
  edit(', web2 = "web2"', "");
  expect(await run(0, "state", "show", 'web/pages["a"]', "-limit=web2")).toContain(
    '# web / pages["a"] on web2',
  );
  const others = addresses().filter((address) => !address.includes("[web2"));
  await run(0, "state", "rm", "web/*", "-limit=web2");
  expect(addresses()).toEqual(others);
});

test.each([
  ["web/step.config", "web/settings", "file.web__config[web1]", "file.web__settings[web1]"],
  ['web/pages["a"]', 'web/pages["z"]', "file.web__pages[web1/a]", "file.web__pages[web1/z]"],
  ['web/pages["a"]', "web/home", "file.web__pages[web1/a]", "file.web__home[web1]"],
  ["web/step.config", 'web/pages["z"]', "file.web__config[web1]", "file.web__pages[web1/z]"],
  [
    "web/blog",
    'web/sites["x"]',
    "module.web__blog.file.site__index[web1]",
    'module.web__sites["x"].file.site__index[web1]',
  ],
  [
    "web/blog/index",
    "web/blog/home",
    "module.web__blog.file.site__index[web1]",
    "module.web__blog.file.site__home[web1]",
  ],
  ["web/step.config", "conn3x_file.other", "file.web__config[web1]", "file.other[web1]"],
  ["conn3x_file.web__config", "web/settings", "file.web__config[web1]", "file.web__settings[web1]"],
])("state mv %s %s moves only the instance on the selected host", async (source, destination, from, to) => {
  const expected = addresses().map((address) => (address === from ? to : address));
  await run(0, "state", "mv", source, destination, "-limit=web1");
  expect(addresses().toSorted()).toEqual(expected.toSorted());
});

test("state mv moves a step into a module", async () => {
  await run(0, "state", "rm", "web/blog/index");
  await run(0, "state", "mv", "web/step.config", "web/blog/index");
  expect(addresses().filter((address) => /index|file.web__config/.test(address))).toEqual([
    "module.web__blog.file.site__index[web1]",
    "module.web__blog.file.site__index[web2]",
  ]);
});

test.each([
  [["state", "rm", "web/config"], "Use one of these names instead: web/handler.config, web/step.config."],
  [["state", "rm", "web/relaod"], "Did you mean web/reload?"],
  [["state", "rm", "blog/index"], "Did you mean web/blog/index?"],
  [["state", "rm", "reload"], "A step name must include its circuit."],
  [["state", "rm", "web/pages[a]"], `Write the name as 'web/pages["a"]'`],
  [["state", "rm", "web/reload", "-limit=web3"], "Unknown host or group web3"],
  [["state", "rm", 'conn3x_file.web__config["web1"]', "-limit=web2"], "It has instances on web1."],
  [["state", "mv", "web/pages", 'web/pages["z"]'], "Several instances of web/pages would move"],
  [["state", "mv", "web/step.config", "web/pages"], "web/pages has for_each."],
  [["state", "mv", "web/step.config", 'web/off["a"]'], "web/off has no for_each."],
  [["state", "mv", "web/step.config", "web/off"], "Address already in use"],
  [["state", "mv", "web/step.config", "web/reload"], "Resource type mismatch"],
  [["state", "mv", "web/reload", "shop/reload"], "which is not in the configuration"],
  [["state", "mv", "web/*", "shop/*"], "Wildcards are not allowed."],
  [["import", "web/off", "ssh://web1/etc/motd"], "Select one of the hosts web1, web2 with -limit."],
  [["import", "web/off", "/etc/motd"], "Select one of the hosts web1, web2 with -limit."],
  [["import", "web/reload", "x"], "Only steps can be imported"],
  [["import", "web/pages", "web/web1:/etc/motd"], `Name one of them, such as 'web/pages["a"]'.`],
  [["apply", "-auto-approve", "-replace=web/config"], "Ambiguous step name"],
  [["apply", "-auto-approve", "-replace=web/nothing"], "web/nothing is not in the state."],
  [["plan", "-target=web/page"], "Did you mean web/pages?"],
])("%j fails without changing the state", async (args, message) => {
  const before = addresses();
  expect(await run(1, ...args)).toContain(message);
  expect(addresses()).toEqual(before);
});
