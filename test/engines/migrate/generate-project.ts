/** @module Generates small Ansible projects that combine variables, scopes, plays, loops, conditions, handlers and tags. */
import { hash } from "node:crypto";
import { stringify } from "yaml";

/** A project with `site.yml` and `hosts.yml`, whose tasks write files that start with the variable `out`. */
export interface TestProject {
  /** The prefix of its hosts, groups and roles, so that one Ansible process can run many projects. */
  readonly name: string;
  readonly files: Readonly<Record<string, string>>;
  /** The option that selects tasks, without its dashes. */
  readonly selection?: "tags=red" | "skip-tags=red" | undefined;
}

type Mapping = Record<string, unknown>;

/** The position of a list of tasks. */
interface Place {
  /** The directory of the role, or the empty string. */
  readonly role: string;
  readonly depth: number;
  readonly topics: readonly string[];
  /** Whether the selection may skip every task here. The translation documents that it never skips assignments. */
  readonly maySkip: boolean;
}

/** A definition refers only to later variables in this list, so that none is recursive. */
const strings = ["a", "b", "c"];
const read = (name: string) => `{{ ${name} | default('-') }}`;
const allValues = `${strings.map(read).join(" ")} {{ flag }} {{ words | join('+') }}`;

class ProjectGenerator {
  readonly #files: Record<string, string> = {};
  readonly #name: string;
  readonly #seed: number;
  readonly #selection: TestProject["selection"];
  readonly #roles: string[] = [];
  #results: string[] = [];
  #draws = 0;
  #names = 0;

  constructor(seed: number, name: string) {
    this.#seed = seed;
    this.#name = name;
    this.#selection = this.#maybe(30, () => this.#pick(["tags=red", "skip-tags=red"] as const));
  }

  generate(): TestProject {
    const name = this.#name;
    this.#write("hosts.yml", {
      [name]: {
        vars: { flag: true, words: ["x", "y"], ...this.#variables() },
        hosts: { [`${name}_2`]: { ansible_connection: "local", flag: false, ...this.#variables() } },
        children: {
          [`${name}_web`]: {
            hosts: { [`${name}_1`]: { ansible_connection: "local" } },
            vars: this.#variables(),
          },
        },
      },
    });
    this.#write(
      "site.yml",
      this.#repeat(this.#pick([2, 2, 3]), () => this.#play()),
    );
    return { name, files: this.#files, selection: this.#selection };
  }

  #draw(limit: number): number {
    return hash("sha256", `${this.#seed} ${this.#name} ${this.#draws++}`, "buffer").readUInt32BE() % limit;
  }

  #pick<T>(options: readonly T[]): T {
    return options[this.#draw(options.length)]!;
  }

  #maybe<T>(percent: number, build: () => T): T | undefined {
    return this.#draw(100) < percent ? build() : undefined;
  }

  #repeat<T>(maximum: number, build: () => T): T[] {
    return Array.from({ length: 1 + this.#draw(maximum) }, build);
  }

  #unique(prefix: string): string {
    return `${prefix}${++this.#names}`;
  }

  #write(path: string, content: unknown): void {
    this.#files[path] = stringify(content, { version: "1.1", lineWidth: 0, aliasDuplicateObjects: false });
  }

  #addFile(directory: string, content: unknown): string {
    const name = `${this.#unique("file")}.yml`;
    this.#write(directory + name, content);
    return name;
  }

  /** @param isFact whether the values are evaluated at once, so that they may use any variable */
  #variables(isFact = false): Mapping {
    const define = () => {
      const name = this.#pick([...strings, ...strings, "flag", "words"]);
      if (name === "flag") return [name, this.#pick([true, false])];
      if (name === "words") return [name, this.#repeat(3, () => this.#unique("w")).slice(1)];
      const others = [...strings.slice(isFact ? 0 : strings.indexOf(name) + 1), "inventory_hostname"];
      return [name, this.#unique("v") + (this.#maybe(40, () => `.${read(this.#pick(others))}`) ?? "")];
    };
    return Object.fromEntries(this.#repeat(2, define));
  }

  #condition(): string {
    const name = this.#pick(strings);
    return this.#pick([
      "flag",
      "not flag",
      `${name} is defined`,
      `${name} is not defined`,
      `flag or '1' in ${name} | default('')`,
      "words | length > 1",
      `'${this.#name}_web' in group_names`,
    ]);
  }

  #keywords() {
    return {
      when: this.#maybe(30, () => this.#condition()),
      vars: this.#maybe(20, () => this.#variables()),
      tags: this.#selection && this.#maybe(50, () => this.#pick(["red", "red", "blue", "always"])),
    };
  }

  #enter(place: Place, tags: string | undefined): Place {
    const maySkip = place.maySkip || (tags === "red" && this.#selection === "skip-tags=red");
    return { ...place, depth: place.depth + 1, maySkip };
  }

  #handlers() {
    const names = this.#repeat(2, () => this.#unique("handler"));
    const topic = this.#unique("topic");
    const handlers = names.map((name, at) => ({
      name,
      raw: `echo ${name} ${allValues} >>{{ out }}log`,
      listen: topic,
      when: this.#maybe(15, () => this.#condition()),
      notify: this.#maybe(20, () => names[at + 1]),
    }));
    return { handlers, topics: [...names, topic] };
  }

  #play(): Mapping {
    const { handlers, topics } = this.#handlers();
    const place = { role: "", depth: 0, topics, maySkip: false };
    this.#results = this.#maybe(20, () => this.#results) ?? [];
    return {
      hosts: this.#name + this.#pick(["", "", "_web", "_2"]),
      gather_facts: false,
      vars: this.#maybe(40, () => this.#variables()),
      vars_files: this.#maybe(15, () => [this.#addFile("vars/", this.#variables())]),
      pre_tasks: this.#maybe(15, () => [this.#task(place)]),
      roles: this.#maybe(30, () => this.#repeat(2, () => this.#roleEntry(place))),
      tasks: this.#tasks(place),
      // Conn3x rejects the selection of a tag that no step has.
      post_tasks: (this.#selection ? ["red", "blue"] : [undefined]).map((tags) => ({
        ...this.#copy(place),
        tags,
      })),
      handlers,
    };
  }

  #roleEntry(place: Place): Mapping {
    const keywords = this.#keywords();
    const role = this.#role(this.#enter(place, keywords.tags));
    return { role, ...keywords, ...this.#maybe(25, () => this.#variables()), call: this.#unique("call") };
  }

  #role(outer: Place): string {
    const existing = outer.maySkip ? undefined : this.#maybe(40, () => this.#roles.at(-1));
    if (existing) return existing;
    const name = this.#unique(`${this.#name}_role`);
    const own = this.#maybe(20, () => this.#handlers());
    const place = { ...outer, role: `roles/${name}/`, topics: own?.topics ?? [] };
    if (own) this.#write(`${place.role}handlers/main.yml`, own.handlers);
    this.#maybe(70, () => this.#write(`${place.role}defaults/main.yml`, this.#variables()));
    this.#maybe(30, () => this.#write(`${place.role}vars/main.yml`, this.#variables()));
    this.#maybe(15, () =>
      this.#write(`${place.role}meta/main.yml`, { dependencies: [this.#roleEntry(place)] }),
    );
    this.#write(`${place.role}tasks/main.yml`, [...this.#tasks(place), this.#copy(place)]);
    this.#roles.push(name);
    return name;
  }

  #tasks(place: Place): Mapping[] {
    return this.#repeat(place.depth === 0 ? 3 : 2, () => this.#task(place));
  }

  #task(place: Place): Mapping {
    const kind = this.#draw(100);
    if (kind < 35 && !place.maySkip)
      return { ...this.#keywords(), ...this.#assignment(place), tags: this.#selection && "always" };
    if (kind < 60 && place.depth < 2) return this.#container(place);
    const keywords = this.#keywords();
    const result = this.#maybe(50, () => this.#results.at(-1));
    if (result && !place.role)
      return { raw: `echo ${result} ${allValues} >>{{ out }}log`, when: `${result} is changed` };
    const loop = this.#maybe(40, () => this.#loop());
    // A result must be defined wherever a later task tests it.
    const register =
      place.depth === 0 && !this.#selection ? this.#maybe(40, () => this.#unique("result")) : undefined;
    if (register) this.#results.push(register);
    return { ...this.#copy(place, loop && "{{ item }}"), ...keywords, ...loop, register };
  }

  #loop(): Mapping {
    return {
      [this.#pick(["loop", "loop", "with_list", "with_items"])]: this.#pick([
        "{{ words }}",
        "{{ words + ['z'] }}",
        ["x", read("a")],
      ]),
      ...this.#maybe(30, () => ({ when: "item != 'x'" })),
    };
  }

  #copy({ role, topics }: Place, item = ""): Mapping {
    const name = this.#unique("copy");
    return {
      name,
      copy: { dest: `{{ out }}${name}${role && "{{ call }}"}${item}`, content: allValues },
      notify: this.#maybe(35, () => this.#pick(topics)),
    };
  }

  #assignment({ role }: Place): Mapping {
    const kind = this.#draw(100);
    if (kind < 50) return { set_fact: this.#variables(true) };
    if (kind < 60) return { set_fact: { b: `${read("b")}.{{ item }}` }, loop: ["p", "q"] };
    if (kind < 90) return { include_vars: this.#addFile(`${role}vars/`, this.#variables()) };
    return { meta: "flush_handlers", when: undefined };
  }

  #container(outer: Place): Mapping {
    const keywords = this.#keywords();
    const place = this.#enter(outer, keywords.tags);
    const roles = place.role ? [] : ["import_role", "include_role"];
    const module = this.#pick(["block", "block", "import_tasks", "include_tasks", ...roles]);
    if (module === "block") return { ...keywords, block: this.#tasks(place) };
    if (module.startsWith("include") && this.#selection) keywords.tags = "always";
    if (module.endsWith("tasks"))
      return {
        ...keywords,
        [module]: this.#addFile(place.role && `${place.role}tasks/`, this.#tasks(place)),
      };
    return {
      ...keywords,
      [module]: { name: this.#role(place) },
      vars: { ...keywords.vars, call: this.#unique("call") },
    };
  }
}

/** Returns the same project for the same seed and name. */
export const generateProject = (seed: number, name: string): TestProject =>
  new ProjectGenerator(seed, name).generate();
