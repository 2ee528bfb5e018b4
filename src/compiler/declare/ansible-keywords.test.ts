import { testErrors } from "../testing/error-cases.ts";

const circuit = (own: string, ofStep = ""): string =>
  `circuit "c" {\nhosts = { h = "h" }\n${own}\nstep "a" {\n${ofStep}\ncommand {\nrun = "x"\n}\n}\n}\n`;

testErrors("Ansible keywords", {
  "suggests the equivalent of a play keyword": {
    text: circuit("«serial» = 1"),
    summary: 'Unknown argument "serial"',
    detail: "rollout { batch",
  },
  "suggests the equivalent of a task keyword": {
    text: circuit("", "«become» = true"),
    summary: 'Unknown argument "become"',
    detail: "ssh { become",
  },
});

testErrors(
  "Ansible modules and their arguments",
  Object.fromEntries(
    (
      [
        ["«copy» {\n}", 'Unknown step kind "copy"', 'is "file"'],
        ["«shell» {\n}", 'Unknown step kind "shell"', 'is "command"'],
        ['command {\n«cmd» = "x"\n}', 'Unknown setting "cmd"', 'Did you mean "run"?'],
        ['file {\n«dest» = "/a"\n}', 'Unknown setting "dest"', 'Did you mean "path"?'],
        ['file {\npath = "/a"\n«state» = "directory"\n}', 'Unknown setting "state"', "use a directory block"],
        ['file {\npath = "/a"\n«state» = "link"\n}', 'Unknown setting "state"', "use a link block"],
        ['file {\npath = "/a"\n«state» = "absent"\n}', 'Unknown setting "state"', "use an absent block"],
        ['file {\npath = "/a"\n«state» = "touch"\n}', 'Unknown setting "state"', 'content = ""'],
      ] as const
    ).map(([block, summary, detail]) => [
      `suggests: ${detail}`,
      { text: `circuit "c" {\nhosts = { h = "h" }\nstep "a" {\n${block}\n}\n}\n`, summary, detail },
    ]),
  ),
);
