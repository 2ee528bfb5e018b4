import { testErrors } from "../testing/error-cases.ts";

const tagged = (tags: string): string =>
  `circuit "c" {\nhosts = { h = "h" }\nstep "a" {\ntags = ${tags}\ncommand {\nrun = "x"\n}\n}\n}\n`;
const notLiteral = { summary: '"tags" must be a literal value', detail: 'tags = ["app", "config"]' };

testErrors("tags", {
  "rejects a string instead of a list": { text: tagged('«"app"»'), ...notLiteral },
  "rejects a number as a tag": { text: tagged("[«1»]"), ...notLiteral },
  "rejects a template as a tag": { text: tagged('[«"on-${host.name}"»]'), ...notLiteral },
  "rejects two comma-separated tags in one string": {
    text: tagged('[«"a,b"»]'),
    summary: 'Invalid tag "a,b"',
    detail: "a separate string for each tag",
  },
  "rejects Ansible's special tag never": {
    text: tagged('[«"never"»]'),
    summary: 'Invalid tag "never"',
    detail: "when = var",
  },
});
