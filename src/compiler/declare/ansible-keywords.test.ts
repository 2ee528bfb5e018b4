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
