import { describe, expect, it } from "vitest";
import { type CommandContext, type CommandDefinition, command } from "../command.ts";
import { commandSet } from "../commands.ts";
import { instanceNameParser } from "../state/instance-name.ts";
import { parseCommandLine } from "./command-line.ts";
import { type BooleanOptionSpec, oneOf, type SingleValueOptionSpec } from "./option.ts";
import { flag } from "./shared-options.ts";

const load = async () => async () => 0 as const;

const commands: readonly CommandDefinition[] = [
  {
    name: "plan",
    summary: "Show what would be done",
    load,
    options: [
      { kind: "flag", name: "refresh", initial: true, description: "Read hosts" },
      { kind: "flag", name: "detailed-exitcode", initial: false, description: "2 for changes" },
      { kind: "list", name: "var", value: "NAME=VALUE", description: "A variable" },
      { kind: "list", name: "var-file", value: "FILE", description: "A file" },
      { kind: "value", name: "format", value: "hcl|json", check: oneOf("hcl", "json"), description: "Form" },
    ],
  },
  { name: "version", summary: "Show the version", load, options: [] },
  {
    name: "box open",
    summary: "Open it",
    load,
    options: [],
    args: [
      { name: "WHAT", description: "Which", required: true },
      { name: "MORE", description: "And more", many: true },
    ],
  },
];

/** Parses `argv` and returns the addresses that the command receives, or the error message. */
function parseAddresses(...argv: string[]): readonly string[] | string {
  const parsed = parseCommandLine(argv, {
    ...commandSet,
    groups: [],
    commands: [
      {
        name: "look",
        summary: "Look",
        load,
        options: [
          { kind: "list", name: "target", value: "ADDRESS", description: "Which", ...instanceNameParser },
        ],
        args: [{ name: "ADDRESS", description: "Which", many: true, ...instanceNameParser }],
      },
    ],
  });
  if (parsed.kind === "command") return [...parsed.options.list("target"), ...parsed.args];
  return parsed.kind === "problem" ? `${parsed.problem.summary}: ${parsed.problem.detail}` : parsed.text;
}

describe("options for compatibility with OpenTofu", () => {
  const parseBuiltIn = (...argv: string[]) => parseCommandLine(argv, commandSet);

  it.each([
    ["plan", "-input=false"],
    ["plan", "-lock=true"],
    ["plan", "-compact-warnings"],
    ["apply", "-lock=true", "-input=false"],
    ["destroy", "-compact-warnings"],
    ["import", "-input=false", "-lock=true", 'conn3x_file.web__config["web1"]', "id"],
    ["init", "-input=false"],
    ["state", "rm", "-lock=true", "conn3x_file.web__config"],
  ])("%s accepts %s", (...argv) => {
    expect(parseBuiltIn(...argv).kind).toBe("command");
  });

  it("rejects -lock=false and suggests an alternative", () => {
    const parsed = parseBuiltIn("plan", "-lock=false");
    expect(parsed).toMatchObject({
      kind: "problem",
      problem: { summary: "Invalid value for option -lock" },
    });
    expect(parsed.kind === "problem" && parsed.problem.detail).toContain("conn3x drift");
  });

  it.each([
    ["refresh", "conn3x apply -refresh-only"],
    ["init -force-copy", "Use -migrate-state"],
  ])("names the replacement for %s", (line, advice) => {
    expect(parseBuiltIn(...line.split(" "))).toMatchObject({
      problem: { detail: expect.stringContaining(advice) },
    });
  });

  it("lists only the main commands in the help, and says how to list the rest", () => {
    const help = parseBuiltIn("help");
    const text = help.kind === "help" ? help.text : "";
    expect(text.match(/(?<=^ {2})\S+/gm)).toEqual(commandSet.sections!["Main commands"]);
    expect(text).toContain('"conn3x help -all"');
  });

  it("shows every option of apply once, with the usual ones first", () => {
    const help = parseBuiltIn("apply", "-help");
    const shown = (help.kind === "help" ? help.text : "").match(/(?<=^ {2}-)[a-z-]+/gm) ?? [];
    const { options } = commandSet.commands.find(({ name }) => name === "apply")!;
    const declared = [...options, ...commandSet.globals]
      .filter(({ hidden }) => !hidden)
      .map(({ name }) => name);
    expect(shown.slice(0, 4)).toEqual(["auto-approve", "var", "var-file", "limit"]);
    expect([...shown].sort()).toEqual([...declared, "help"].sort());
  });

  it("groups all commands in help -all, starting with the main ones", () => {
    const help = parseBuiltIn("help", "-all");
    const blocks = (help.kind === "help" ? help.text : "")
      .split("\n\n")
      .filter((one) => /^.*ommands:/.test(one));
    expect(blocks.map((block) => [block.split(":")[0], block.match(/(?<=^ {2})\S+/gm)])).toEqual([
      ...Object.entries(commandSet.sections!),
      ["Other commands", expect.arrayContaining(["lint", "plugin", "help"])],
    ]);
  });

  it("describes plan as a dry run", () => {
    const help = parseBuiltIn("plan", "-help");
    expect(help.kind === "help" && help.text).toContain("dry run");
  });

  it("lists -lock-timeout in the help but hides -lock", () => {
    const help = parseBuiltIn("plan", "-help");
    expect(help.kind === "help" && help.text).toContain("-lock-timeout");
    expect(help.kind === "help" && help.text).not.toMatch(/-lock[ =]/);
  });
});

describe("an option that is a flag in one command and requires a value in another", () => {
  it.each<[string, unknown, string[]]>([
    ["plan -diff then.json", "then.json", []],
    ["-chdir x plan -diff then.json -json", "then.json", []],
    ["fmt -diff x", true, ["x"]],
  ])("%s", (line, value, args) => {
    const parsed = parseCommandLine(line.split(" "), commandSet);
    if (parsed.kind !== "command") throw new Error(JSON.stringify(parsed));
    expect([parsed.options[value === true ? "flag" : "value"]("diff"), parsed.args]).toEqual([value, args]);
  });
});

describe("instance addresses and URNs", () => {
  const urn = "urn:conn3x:default::.::conn3x_file::web__config@web1";
  const address = 'conn3x_file.web__config["web1"]';
  const wrong = `must be an address or a URN such as ${urn}, not "urn:conn3x:x"`;

  it.each([
    [
      [`-target=${urn}`, "a.b"],
      [address, "a.b"],
    ],
    [
      ["-target", address, urn, urn],
      [address, address, address],
    ],
    [["-target", "urn:conn3x:x"], `Invalid value for option -target: The value ${wrong}.`],
    [["a.b", "urn:conn3x:x"], `Invalid command line: ADDRESS ${wrong}.`],
    [
      ["urn:conn3x:eu::.::conn3x_file::a"],
      'Invalid command line: ADDRESS must refer to the workspace default, but "urn:conn3x:eu::.::conn3x_file::a" is in the workspace eu.',
    ],
  ])("%j", (argv, expected) => {
    expect(parseAddresses("look", ...argv)).toEqual(expected);
  });
});

const parse = (...argv: string[]) =>
  parseCommandLine(argv, { ...commandSet, commands, groups: [{ name: "box", summary: "Boxes" }] });

function options(...argv: string[]) {
  const parsed = parse(...argv);
  if (parsed.kind !== "command") throw new Error(`not a command: ${JSON.stringify(parsed)}`);
  return parsed.options;
}

function parseError(...argv: string[]): string {
  const parsed = parse(...argv);
  if (parsed.kind !== "problem") throw new Error(`no problem: ${parsed.kind}`);
  return `${parsed.problem.summary}. ${parsed.problem.detail}`;
}

describe("parseCommandLine", () => {
  it("parses flags and applies their defaults", () => {
    expect(options("plan").flag("refresh")).toBe(true);
    expect(options("plan", "-refresh=false").flag("refresh")).toBe(false);
    expect(options("plan", "--refresh=0").flag("refresh")).toBe(false);
    expect(options("plan", "-detailed-exitcode").flag("detailed-exitcode")).toBe(true);
    expect(options("plan", "-detailed-exitcode", "-detailed-exitcode=false").flag("detailed-exitcode")).toBe(
      false,
    );
  });

  it("keeps the order of -var and -var-file", () => {
    expect(options("plan", "-var", "a=1", "-var-file=x", "--var=b=2").lists).toEqual([
      { name: "var", value: "a=1" },
      { name: "var-file", value: "x" },
      { name: "var", value: "b=2" },
    ]);
  });

  it("accepts global options before and after the command", () => {
    expect(options("-chdir=sub", "plan").value("chdir")).toBe("sub");
    expect(options("plan", "-no-color").flag("no-color")).toBe(true);
    expect(options("-no-color", "plan").flag("no-color")).toBe(true);
    expect(options("plan").flag("no-color")).toBe(false);
  });

  it("suggests the closest name for a misspelled command or option", () => {
    expect(parseError("paln")).toBe(
      'Unknown command "paln". Did you mean "plan"? Run "conn3x help -all" to list the available commands.',
    );
    expect(parseError("plan", "-detailed-exitcod")).toBe(
      'Unknown option -detailed-exitcod. Did you mean "-detailed-exitcode"? Run "conn3x help plan" for usage.',
    );
    expect(parseError("plan", "-refesh=false")).toContain('Did you mean "-refresh"?');
  });

  it("rejects unknown options and extra arguments", () => {
    expect(parseError("plan", "-nothing=x")).toBe(
      'Unknown option -nothing. Run "conn3x help plan" for usage.',
    );
    expect(parseError("plan", "-v")).toContain("Unknown option -v.");
    expect(parseError("plan", "--v=1")).toContain("Unknown option --v.");
    expect(parseError("version", "-refresh=false")).toContain("Unknown option -refresh");
    expect(parseError("plan", "x")).toContain("Too many arguments");
  });

  it("explains an unsupported OpenTofu option", () => {
    expect(parseError("plan", "-state-out=x")).toBe(
      "Unsupported option -state-out. Conn3x does not support this OpenTofu option. Conn3x always reads and writes the same state file. Use -state=PATH to choose the file. " +
        'Run "conn3x help plan" for usage.',
    );
  });

  it("suggests the equivalent of an Ansible option", () => {
    expect(parseError("plan", "--check")).toContain("Unknown option --check. Use conn3x plan for a dry run");
    expect(parseError("plan", "-i", "hosts")).toContain("ansible_inventory");
  });

  it("reports a command name that was consumed as an option value", () => {
    expect(parseError("-chdir", "plan")).toBe(
      'Missing command. The -chdir option requires a value, so "plan" was treated as its value instead of as the command. Use -chdir=VALUE, followed by the command.',
    );
    expect(parseError("help", "nope")).toContain('Unknown command "nope"');
    expect(parseError("help", "paln")).toContain('Did you mean "plan"?');
  });

  it("treats all arguments after -- as positional, and supports command groups", () => {
    expect(parse("box", "open", "a")).toMatchObject({ kind: "command", args: ["a"] });
    expect(parse("box", "open", "a", "b", "--", "-c", "--d=e")).toMatchObject({
      args: ["a", "b", "-c", "--d=e"],
    });
    expect(parseError("box", "open")).toContain("The syntax is: conn3x box open [options] WHAT [MORE...].");
    expect(parseError("box", "opne")).toBe(
      'Unknown command "box opne". Did you mean "open"? Run "conn3x help box" to list the available commands.',
    );
    expect(parse("help", "box")).toMatchObject({ kind: "help", isRequested: true });
    expect(parse("help", "box", "open")).toMatchObject({
      kind: "help",
      isRequested: true,
      text: expect.stringContaining("Usage: conn3x box open [options] WHAT [MORE...]"),
    });
  });

  it("reports invalid and missing option values", () => {
    expect(parseError("plan", "-format=yaml")).toBe(
      'Invalid value for option -format. The value must be hcl or json, not "yaml".',
    );
    expect(parseError("plan", "-refresh=maybe")).toBe(
      'Invalid value for option -refresh. The value must be true or false, not "maybe".',
    );
    expect(parseError("plan", "-var")).toContain("Missing value for option -var");
  });

  it.each([["-help"], ["--help"], ["help"], ["help", "plan"], ["plan", "-help"]])(
    "shows the help for %s %s",
    (...argv) => {
      const parsed = parse(...argv.filter((argument) => argument !== undefined));
      expect(parsed).toMatchObject({ kind: "help", isRequested: true });
    },
  );

  it("shows the help as an error if the command is missing", () => {
    expect(parse()).toMatchObject({ kind: "help", isRequested: false });
  });

  it("lists options in OpenTofu's syntax in the help", () => {
    const parsed = parse("help", "plan");
    expect(parsed.kind === "help" && parsed.text).toMatch(/^ {2}-refresh=false\s+Read hosts$/m);
    expect(parsed.kind === "help" && parsed.text).toMatch(/^ {2}-var NAME=VALUE\s+A variable$/m);
    expect(parsed.kind === "help" && parsed.text).toMatch(/^ {2}-chdir=DIR\s/m);
  });
});

/** The type checker enforces this test. The runtime assertions are incidental. */
it("restricts the type of a command's options to the declared options", () => {
  const declared = { name: "look", summary: "Look" };
  const options = [
    flag("deep", "Deeply"),
    { kind: "value", name: "at", value: "WHAT", description: "At it" } satisfies SingleValueOptionSpec<"at">,
  ];
  const looking = async (context: CommandContext<BooleanOptionSpec<"deep"> | SingleValueOptionSpec<"at">>) =>
    context.options.flag("deep") && context.options.value("at") === "" ? (1 as const) : (0 as const);
  const misspelt = async (context: CommandContext<BooleanOptionSpec<"depp">>) =>
    context.options.flag("depp") ? (1 as const) : (0 as const);
  const another = async (context: CommandContext<SingleValueOptionSpec<"deep">>) =>
    context.options.value("deep") === "" ? (1 as const) : (0 as const);
  expect(command({ ...declared, options, load: async () => looking }).options).toBe(options);
  // @ts-expect-error: The command does not declare this option.
  command({ ...declared, options, load: async () => misspelt });
  // @ts-expect-error: The option is declared as a flag and has no string value.
  command({ ...declared, options, load: async () => another });
  // @ts-expect-error: The type of the context does not include this option.
  const unknown = ({ options: given }: CommandContext<BooleanOptionSpec<"deep">>) => given.flag("shallow");
  expect(unknown).toBeTypeOf("function");
});

describe("remote commands", () => {
  const parseLine = (line: string) => parseCommandLine(line.split(" "), commandSet);

  it.each([
    "run -limit web1 grep -v nologin /etc/passwd",
    "run df -h /",
    "run reboot -limit web1",
    "run rm -- -f",
    "-chdir dir run ls -la",
    "ssh web1 uptime -p",
    "ssh web1 grep -- x",
    "ssh -host web1 df -h",
  ])("refuses %s", (line) => {
    expect(parseLine(line)).toMatchObject({ problem: { summary: "Missing -- before the command" } });
  });

  it.each([
    ["run -limit web1 -- grep -v -- x", "grep -v -- x"],
    ["run -limit web1 kill -9 1234", "kill -9 1234"],
    ["ssh web1 -become", "web1"],
    ["ssh web1 -become uptime", "web1 uptime"],
    ["ssh web1 -- dig -host=x -h", "web1 dig -host=x -h"],
    ["ssh -host web1 -- df -h", "df -h"],
  ])("accepts %s", (line, args) => {
    expect(parseLine(line)).toMatchObject({ args: args.split(" ") });
  });

  it.each(["run -h", "ssh web1 -help", "help run"])("prints the help for %s", (line) => {
    expect(parseLine(line).kind).toBe("help");
  });
});
