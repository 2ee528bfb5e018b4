/** @module The advice for a secret that other users can read in a cron job or timer. */

export const commandAdvice =
  'Put the secret into "environment" and refer to it as $NAME, or let the command read a file that a file step writes with "secret_content".';
