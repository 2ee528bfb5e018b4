/** The reason why a rename is refused. The editor shows the message. */
export class RenameError extends Error {}
