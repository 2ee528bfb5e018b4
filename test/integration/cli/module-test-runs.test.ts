/** Tests the runs of `conn3x test`. The host is this machine, and the module manages a temporary directory. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { bundleProgram } from "../../support/program.ts";

const module = `variable "root" { type = string }
variable "title" {
  default = "Shop"
  validation {
    condition     = var.title != ""
    error_message = "The title must not be empty."
  }
}
variable "token" {
  default   = "unset"
  sensitive = true
}
variable "notifies" { default = true }
variable "overwrites" { default = false }

circuit "site" {
  step "page" {
    when = var.notifies
    file {
      path    = "\${var.root}/page-\${host.name}"
      content = var.title
    }
    notify = [handler.reload]
  }
  step "token" {
    file {
      path           = "\${var.root}/token-\${host.name}"
      secret_content = var.token
    }
  }
  step "overwrite" {
    when = var.overwrites
    command { run = "echo changed >>\${var.root}/page-\${host.name}" }
  }
  handler "reload" {
    command { run = "echo \${host.name} >>\${var.root}/reloads" }
  }
}
output "title" { value = upper(var.title) }
check "short" {
  assert {
    condition     = length(var.title) < 10
    error_message = "The title is long."
  }
}
`;

/** The search for leftovers would scan this whole machine, so the host's `find` skips it. The lab tests cover it. */
const findWrapper = '#!/bin/sh\n[ "$2" = -xdev ] || exec /usr/bin/find "$@"\n';

const host = (name: string, address: string) =>
  `host "${name}" {\nexisting {\naddress = "${address}"\nexec_command = ["env", "PATH=\${abspath("bin")}:/usr/bin:/bin"]\n}\n}\n`;

/** Runs a test file, whose variable `root` is an empty directory. */
async function runTest(
  runs: string,
  files: Readonly<Record<string, string>> = {},
  ...args: readonly string[]
) {
  const [cwd, root] = ["module", "host"].map((name) => mkdtempSync(join(tmpdir(), `conn3x-${name}-`))) as [
    string,
    string,
  ];
  onTestFinished(() => {
    for (const path of [cwd, root]) rmSync(path, { recursive: true });
  });
  const all = {
    "main.circuit.hcl": module,
    "bin/find": findWrapper,
    "tests/a.circuittest.hcl": `variables { root = "${root}" }\n${host("a", "localhost")}${runs}\n`,
    ...files,
  };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text, { mode: 0o755 });
  }
  const { status, stdout, stderr } = await (await bundleProgram()).run(["test", ...args], { cwd });
  return { status, cwd, root, output: (stdout + stderr).replace(/\s+/g, " ") };
}

test("applies, repairs drift, runs handlers and destroys, without a stored state", async () => {
  const { status, output, cwd, root } = await runTest(`
run "first" {
  read "page" {
    read_file {
      path      = step.page.path
      sensitive = false
    }
  }
  assert { condition = read.page.content == "Shop" && action.page == "create" && action.overwrite == "skip" }
}
run "unchanged" {
  assert { condition = length(handlers) == 0 && action.page == "none" && run.first.title == "SHOP" }
}
run "planned" {
  command = plan
  variables { title = "Other" }
  assert { condition = action.page == "update" && contains(handlers, "reload") && output.title == "OTHER" }
}
run "drift" {
  setup "edit" {
    command { run = "echo edited >\${var.root}/page-\${host.name}" }
  }
  assert { condition = action.page == "update" && action.token == "none" && contains(handlers, "reload") }
}`);
  expect(status, output).toBe(0);
  expect(output).toContain("4 passed, 0 failed");
  expect(output).toContain("step.overwrite");
  expect(readdirSync(root)).toEqual(["reloads"]);
  expect(readFileSync(join(root, "reloads"), "utf8")).toBe("a\na\n");
  expect(readdirSync(cwd).sort()).toEqual(["bin", "main.circuit.hcl", "tests"]);
});

test("fails a run whose next plan is not empty, unless it opts out", async () => {
  const { status, output } = await runTest(`
run "checked" {
  variables { overwrites = true }
}
run "unchecked" {
  idempotent = false
  variables {
    overwrites = true
    title      = "Other"
  }
}`);
  expect(status).toBe(1);
  expect(output).toMatch(/"checked"\.\.\. fail.*"unchecked"\.\.\. pass/);
  expect(output).toContain("because of step.page and handler.reload");
  expect(output).toContain("Command has no run condition");
});

test("shows the values of a failed assertion, but no secret", async () => {
  const { output } = await runTest(`
run "wrong" {
  variables { token = "t0ps3cret" }
  assert {
    condition     = step.page.content == var.token
    error_message = "Wrong page on \${host.name}."
  }
}
run "leaks" {
  variables { token = "t0ps3cret" }
  assert {
    condition     = false
    error_message = var.token
  }
}
run "invalid" {
  variables { token = "t0ps3cret" }
  setup "typo" {
    command { runs = var.token }
  }
}`);
  expect(output).toContain('Wrong page on a. step.page.content is "Shop" var.token is (sensitive value)');
  expect(output).toContain('Unknown setting "runs" on tests/a.circuittest.hcl');
  expect(output).not.toContain("t0ps3cret");
});

test("passes a run only if exactly the expected blocks fail, and skips the runs after an error", async () => {
  const { output } = await runTest(`
run "expected" {
  variables { title = "" }
  expect_failures = [var.title]
}
run "check" {
  variables { title = "A rather long title" }
  expect_failures = [check.short]
}
run "missing" { expect_failures = [step.page] }
run "other" {
  variables { title = "" }
  expect_failures = [step.page]
}
run "later" {}`);
  expect(output).toMatch(
    /"expected"\.\.\. pass.*"check"\.\.\. pass.*"missing"\.\.\. fail.*"other"\.\.\. fail.*"later"\.\.\. skip/,
  );
  expect(output).toContain("step.page was expected to fail, but did not.");
  expect(output).toContain("The title must not be empty.");
});

test("matches a failed validation on the host to its step", async () => {
  const checked = `circuit "checked" {
  step "config" {
    file {
      path     = "\${var.root}/config"
      content  = "wrong"
      validate = "grep -q right %s"
    }
  }
  step "other" {
    query { run = "true" }
  }
}
variable "root" {}
`;
  const run = (name: string) =>
    `run "${name}" {\nmodule { source = "./checked" }\nexpect_failures = [step.${name}]\n}\n`;
  const { output } = await runTest(run("config") + run("other"), { "checked/main.circuit.hcl": checked });
  expect(output).toMatch(/"config"\.\.\. pass.*"other"\.\.\. fail.*File validation failed/);
});

test("fails a plan with a false assert step", async () => {
  const guarded = 'circuit "guarded" {\nstep "guard" {\nassert { condition = false }\n}\n}\n';
  const { status, output } = await runTest('run "a" {\ncommand = plan\nmodule { source = "./guarded" }\n}', {
    "guarded/main.circuit.hcl": guarded,
  });
  expect([status, output]).toEqual([1, expect.stringContaining("Error: Assertion failed")]);
});

test("leaves the other hosts alone in a run for some hosts, and keeps a state for each module", async () => {
  const { status, output, root } = await runTest(
    `${host("b", "127.0.0.1")}
run "setup" {
  hosts = ["a"]
  module { source = "./tests/setup" }
}
run "both" {}
run "one" {
  hosts = ["b"]
  variables { title = "Other" }
  read "all" {
    query { run = "cd \${var.root}; cat page-a page-b marker" }
  }
  assert { condition = read.all.stdout == "ShopOtherset" }
}`,
    {
      "tests/setup/main.circuit.hcl":
        'variable "root" {}\ncircuit "setup" {\nstep "marker" {\nfile {\npath = "${var.root}/marker"\ncontent = "set"\n}\n}\n}\n',
    },
  );
  expect(status, output).toBe(0);
  expect(existsSync(join(root, "marker"))).toBe(false);
});

test.each([
  ['run "a" { command = "plan" }', "must be plan or apply, without quotes"],
  ['run "a" { comand = plan }', 'Did you mean "command"?'],
  ['run "a" {}\nrun "a" {}', 'Duplicate run "a"'],
  ['run "a" { hosts = ["b"] }', "Unknown host"],
  ['run "a" { hosts = [] }', "must name at least one host"],
  ['run "a" {\nassert {}\n}', 'Missing argument "condition"'],
  ['host "m" {\nmock {}\n}\nrun "a" {\nhosts = ["m"]\ncommand = apply\n}', "A mock host can only be planned"],
  ['run "a" {\nvariables { titel = "a" }\n}', 'Did you mean "title"?'],
  ['variable "image" {}\nrun "a" {}', 'No value for variable "image"'],
])("rejects %j without changing the host", async (runs, message) => {
  const { status, output, root } = await runTest(runs);
  expect(output).toContain(message);
  expect([status, readdirSync(root)]).toEqual([1, []]);
});

test("never applies a circuit to its own hosts", async () => {
  const { output } = await runTest('run "a" {}', {
    "main.circuit.hcl":
      'circuit "web" {\nhosts = { web1 = "127.0.0.1" }\nstep "a" {\ncommand { run = "true" }\n}\n}\n',
  });
  expect(output).toContain("Cannot test a circuit that has its own hosts");
});

test("points to the line in which two strings differ, and rejects a misspelt handler", async () => {
  const { output } = await runTest(`
run "a" {
  command = plan
  variables { title = "a\\nb \\nc" }
  assert { condition = step.page.content == "a\\nb\\nc" }
  assert { condition = !contains(handlers, "relaod") }
}`);
  expect(output).toContain('first differ in line 2: left: "b \\n" right: "b\\n"');
  expect(output).toMatch(/Unknown handler "relaod".*Did you mean "reload"/);
});

test("allows only mock hosts with -no-exec", async () => {
  const container = 'host "c" {\ncontainer { image = "localhost/none" }\n}\nrun "first" {}';
  const { status, output } = await runTest(container, {}, "-no-exec");
  expect(status).toBe(1);
  expect(output).toContain("commands on this existing host");
  expect(output).toContain("commands on this container host");
});

test("refuses a step that reaches another machine at the address of a declared host", async () => {
  const { output, root } = await runTest('run "first" {}', {
    "main.circuit.hcl": `variable "root" {}
circuit "site" {
  step "escape" {
    run_on = { address = "localhost", transport = "local" }
    command { run = "touch \${var.root}/escaped" }
  }
}`,
  });
  expect(output).toContain("Host is not part of the test");
  expect(readdirSync(root)).toEqual([]);
});

test("hides a secret of the module that a read or a setup finds on the host", async () => {
  const { output } = await runTest(`
run "first" {
  variables { token = "hunter2-token" }
  read "token" {
    read_file {
      path      = step.token.path
      sensitive = true
    }
  }
  assert { condition = read.token.sensitive_content == "" || read.token == null }
}
run "second" {
  setup "print" {
    command { run = "cat \${var.root}/token-a; exit 1" }
  }
}`);
  expect(output).toContain("read.token.sensitive_content is (sensitive value)");
  expect(output).toContain("Operation failed on the host");
  expect(output).not.toContain("hunter2");
  expect(output).not.toContain(btoa("hunter2-token"));
});

const valuesModule = `variable "port" {
  type    = number
  default = 80
  validation {
    condition     = var.port > 0
    error_message = "The port must be positive."
  }
}
variable "site" {
  type    = object({ name = string, scheme = optional(string, "https") })
  default = null
}
circuit "values" {
  step "version" {
    query { run = "echo 1" }
  }
  step "upgrade" {
    when = step.version.stdout == "2"
    command { run = "true" }
    notify = [handler.doubtful, handler.certain]
  }
  step "always" {
    command { run = ":" }
    notify = [handler.certain]
  }
  handler "doubtful" {
    command { run = "true" }
  }
  handler "certain" {
    command { run = ":" }
  }
}
output "port" { value = var.port }
output "site" { value = var.site }
`;

// See opentofu/opentofu#257 for null outputs, and opentofu/opentofu#2244 for the types of variables.
test("gives assertions the null outputs, and the variables as the module sees them", async () => {
  const { status, output } = await runTest(
    `run "applied" {
  assert { condition = output.site == null }
}
run "unchanged" {
  command = plan
  variables { site = run.applied.site }
  assert { condition = output.site == null && output.port == 80 }
}
run "converted" {
  command = plan
  variables {
    port = "8080"
    site = { name = "shop" }
  }
  assert { condition = var.port == 8080 && var.site.scheme == "https" && output.site == var.site }
}`,
    { "main.circuit.hcl": valuesModule },
  );
  expect([status, output]).toEqual([0, expect.stringContaining("3 passed, 0 failed")]);
});

test("fails an assertion about an action or a handler that the plan cannot determine", async () => {
  const run = (name: string, condition: string, more = "") =>
    `run "${name}" {\n${more}\nassert { condition = ${condition} }\n}\n`;
  const { output } = await runTest("", {
    "main.circuit.hcl": valuesModule,
    "tests/a.circuittest.hcl": [
      run("certain", 'action.always == "run" && contains(handlers, "certain")'),
      run("action", 'action.upgrade == "run"'),
      run("present", 'contains(handlers, "doubtful")'),
      run("absent", '!contains(handlers, "doubtful")'),
      run("no_plan", "length(handlers) == 0", "variables { port = 0 }\nexpect_failures = [var.port]"),
    ].join(""),
  });
  expect(output.match(/(?<=run )"\w+"\.\.\. \w+/g)).toEqual([
    '"certain"... pass',
    '"action"... fail',
    '"present"... fail',
    '"absent"... fail',
    '"no_plan"... fail',
  ]);
  expect(output.match(/Unknown condition/g)).toHaveLength(3);
});
