/** One line of the account that a step gives of its work, such as a task of a playbook. */
export interface ReportEntry {
  readonly title: string;
  /** Only the terminal shows it, because it can contain secrets that Conn3x has never seen. */
  readonly output?: string;
}
