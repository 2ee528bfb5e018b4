/** @module Translates the modules that edit crontabs. The steps keep Ansible's format, so they adopt existing entries. */
import { type Expr, literal, literalValue, template } from "../expression/expr.ts";
import { equals, mapValue, not, orElse } from "../expression/logic.ts";
import type { ModuleTask, ModuleTranslator, StepDraft } from "./module-translator.ts";
import {
  branch,
  hasSample,
  isPossible,
  takeDefaults,
  takeRequired,
  takeState,
} from "./parameters/choices.ts";
import { conditionalCommand, sh } from "./parameters/shell-words.ts";
import { baseName, editOutline, outline, quoteRegExp } from "./parameters/strings.ts";

/** The crontab that a task edits. */
interface CronTable {
  readonly user: Expr;
  /** The name of the file in `/etc/cron.d`, or undefined for the user's own crontab. */
  readonly file: Expr | undefined;
}

function takeTable(task: ModuleTask): CronTable {
  takeDefaults(task, { backup: false });
  const file = task.takeString("cron_file");
  if (file?.nullable)
    task.manual("The parameter cron_file may be omitted. Write one step for a crontab and one for a file.");
  const isPath = file !== undefined && (outline(file).includes("/") || hasSample(task, file, /\//));
  if (isPath && !outline(file).startsWith("/etc/cron.d/"))
    task.manual("Only files in /etc/cron.d are supported. Write a line step.");
  const given = task.takeString("user");
  const user = given && !given.nullable ? given : orElse(given, task.findUser());
  return { user, file: isPath ? baseName(file) : file };
}

const listTable = ({ user, file }: CronTable): Expr =>
  file ? sh`cat ${template("/etc/cron.d/", file)} 2>/dev/null` : sh`crontab -u ${user} -l 2>/dev/null`;

/** Returns a command that passes a table through an awk program, in which `a` and `b` are the given strings. */
function editTable(table: CronTable, program: string, a: Expr, b: Expr = literal("")): Expr {
  const edit = sh`t=$(${{ raw: listTable(table) }} | A=${a} B=${b} awk 'BEGIN { a = ENVIRON["A"]; b = ENVIRON["B"] } ${program}')`;
  if (!table.file)
    return sh`${{ raw: edit }} && { [ -z "$t" ] || printf '%s\n' "$t"; } | crontab -u ${table.user} -`;
  // Ansible deletes a file that becomes empty.
  return sh`${{ raw: edit }} && f=${template("/etc/cron.d/", table.file)} && if [ -n "$t" ]; then printf '%s\n' "$t" >"$f"; else rm "$f"; fi`;
}

/** Returns the steps that set or remove an environment variable. A new variable goes to the top of the table. */
function variableSteps(task: ModuleTask, name: Expr, line: Expr): readonly StepDraft[] {
  const [table, state] = [takeTable(task), takeState(task)];
  const prefix = template(name, "=");
  if (table.file) {
    const settings = {
      path: template("/etc/cron.d/", table.file),
      regexp: template("^", quoteRegExp(prefix)),
      line,
      insert_before: "BOF",
      create: true,
      state: literalValue(state) === "present" ? undefined : state,
    };
    return [{ kind: "line", settings, key: name, isOrdered: true }];
  }
  const listed = { raw: listTable(table) };
  const set =
    'index($0, a) == 1 { $0 = b; found = 1 } { all = all $0 "\\n" } END { if (!found) print b; printf "%s", all }';
  return [
    ...branch(equals(state, "present"), () => [
      {
        ...conditionalCommand(
          editTable(table, set, prefix, line),
          sh`${listed} | grep -qxF -e ${line}`,
          name,
        ),
        isOrdered: true,
      },
    ]),
    ...branch(equals(state, "absent"), () => [
      {
        ...conditionalCommand(
          editTable(table, "index($0, a) != 1", prefix),
          sh`! ${listed} | grep -q -e ${template("^", prefix)}`,
          name,
        ),
        suffix: "absent",
        isOrdered: true,
      },
    ]),
  ];
}

function takeSchedule(task: ModuleTask): Expr {
  const fields = [["minute"], ["hour"], ["day", "dom"], ["month"], ["weekday", "dow"]].map((names) =>
    orElse(task.takeString(...names), "*"),
  );
  const special = task.takeString("special_time");
  return orElse(
    special && mapValue(special, (time) => template("@", time)),
    template(...fields.flatMap((field, at) => (at === 0 ? [field] : [" ", field]))),
  );
}

const cron: ModuleTranslator = {
  names: ["cron"],
  becomes: "`cron` with Ansible's `#Ansible:` marker. Variables and removals become a `line` or a `command`.",
  translate(task) {
    const name = takeRequired(task, "name");
    const job = task.takeString("job", "value");
    const isVariable = literalValue(orElse(task.takeBool("env"), false));
    if (isVariable === undefined) task.manual("The parameter env is computed. Write the step by hand.");
    if (isVariable) return variableSteps(task, name, template(name, '="', orElse(job, ""), '"'));
    const [table, isPresent, schedule, disabled] = [
      takeTable(task),
      equals(takeState(task), "present"),
      takeSchedule(task),
      task.takeBool("disabled"),
    ];
    const marker = template("#Ansible: ", name);
    const settings = {
      ...(table.file ? { name: table.file, user: table.user } : { name: "ansible", crontab: table.user }),
      marker,
      schedule,
      command: job && mapValue(job, (one) => editOutline(one, (text) => text.trim())),
      enabled: disabled && mapValue(disabled, not),
    };
    return [
      ...branch(isPresent, () => [{ kind: "cron", settings, key: name, isOrdered: true }]),
      ...branch(not(isPresent), () => {
        const run = editTable(table, "$0 == a { getline; next } 1", marker);
        const unless = sh`! ${{ raw: listTable(table) }} | grep -qxF ${marker}`;
        return [
          {
            ...conditionalCommand(run, unless, name),
            suffix: isPossible(isPresent) ? "absent" : undefined,
            isOrdered: true,
          },
        ];
      }),
    ];
  },
};

const cronvar: ModuleTranslator = {
  names: ["cronvar"],
  becomes: "`line` for a file in `/etc/cron.d`, or a `command` for a user's crontab.",
  translate(task) {
    const name = takeRequired(task, "name");
    return variableSteps(task, name, template(name, "=", orElse(task.takeString("value"), "")));
  },
};

export const cronTranslators: readonly ModuleTranslator[] = [cron, cronvar];
