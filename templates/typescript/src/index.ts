/** A step kind that manages one part of the message of the day, which pam_motd(8) shows. Replace it with your own kind. */
import {
  claimWholeFile,
  defineStep,
  defineTextFileQuery,
  definiteValue,
  getFileText,
  ignored,
  matching,
  number,
  onRemove,
  type Planned,
  printablePath,
  redactPrivateText,
  removeText,
  string,
  writeText,
} from "conn3x/kind";

const settings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the file. The parts are shown in the order of their names.",
    check: matching(/^\w[\w.-]*$/, "a file name, such as 10-welcome"),
  }),
  text: string({ required: true, observed: true, description: "The text that users see when they log in." }),
  directory: string({
    optional: true,
    identity: true,
    default: "/etc/motd.d",
    description: "The directory of the file. The default is `/etc/motd.d`.",
    check: printablePath,
  }),
  lines: number({ computed: true, follows: ["text"], description: "The number of lines in the text." }),
  on_remove: onRemove,
};

type Location = Pick<Planned<typeof settings>, "directory" | "name">;

/** Conn3x reads an object only after the settings of its id are known, so `directory` is never unknown here. */
const filePath = ({ directory, name }: Location): string => `${definiteValue(directory)}/${name}`;

const kind = defineStep({
  name: "KIND_NAME",
  description: "A part of the message of the day.",
  settings,
  occupies: {
    id: { from: ["directory", "name"], format: ({ settings }) => filePath(settings) },
    // A `directory` step with `purge` spares this file.
    paths: ["{directory}/{name}"],
    // A plan reports another step that writes the file.
    claims: ({ settings }) => claimWholeFile(filePath(settings), "KIND_NAME", { setting: "name" }),
  },
  read: {
    // This query reads a file, and `true` makes it follow a symbolic link that only trusted users can change.
    // For an object that is not a file, write your own query with `subject`, `buildScript` and `parse`.
    query: defineTextFileQuery((settings: Location) => [filePath(settings), true]),
    exists: ({ facts }) => facts.content !== undefined,
    // The content of a file that is not world-readable must not appear in a plan.
    values: ({ facts, settings }) => ({
      text: redactPrivateText(facts, settings.text) ?? getFileText(facts),
    }),
  },
  plan: {
    modify({ diff }) {
      // A new value would plan an update and run the handlers, although an externally managed text is never written.
      if (diff.isIgnored("text")) return;
      const text = definiteValue(diff.get("text"));
      if (text === undefined) diff.setNewComputed("lines");
      else diff.setNew("lines", text.match(/[^\n]*\n|[^\n]+/g)?.length ?? 0);
    },
  },
  apply({ desired, facts }) {
    // The step's `drift` block can mark the text as externally managed.
    if (desired.text === ignored) return [];
    return writeText(facts, desired.text, { path: filePath(desired), follow: true, parents: true });
  },
  delete: ({ prior, facts }) => removeText(facts, { path: filePath(prior), follow: true }),
});

export const kinds = [kind];
