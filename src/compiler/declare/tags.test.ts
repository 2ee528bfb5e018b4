import { testErrors } from "../testing/error-cases.ts";

const tagged = (tags: string): string =>
  `circuit "c" {\nhosts = { h = "h" }\nstep "a" {\ntags = ${tags}\ncommand {\nrun = "x"\n}\n}\n}\n`;
const notLiteral = { summary: '"tags" must be a literal value', detail: 'tags = ["app", "config"]' };

testErrors("tags", {
  "a text": { text: tagged('«"app"»'), ...notLiteral },
  "a number": { text: tagged("[«1»]"), ...notLiteral },
  "a template": { text: tagged('[«"on-${host.name}"»]'), ...notLiteral },
  "two in one": {
    text: tagged('[«"a,b"»]'),
    summary: 'Invalid tag "a,b"',
    detail: "a separate string for each tag",
  },
  "Ansible's never": {
    text: tagged('[«"never"»]'),
    summary: 'Invalid tag "never"',
    detail: "when = var",
  },
});
