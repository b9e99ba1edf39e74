// One visit to the page of box1's agent, which RecoveredPageIT has prepared: the cluster was recovered
// some minutes after its first backup, box2's agent has stopped since, and an old file is damaged.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { address, page, step, visitor } from './steps.js';

step('the reach goes on through the recovery, and names its outage', async () => {
  await page.goto(address.href);
  await page.getByText('As the agent tells it').waitFor();
  const reach = page.locator('dl > div', { hasText: 'Reach' });
  const since = await reach.getByText(/^Any moment from /).innerText();
  assert.ok(
    since.includes(
      new Date(process.env.FIRST_BACKUP).toLocaleString('sv', { timeZone: 'Europe/Berlin' }),
    ),
    since,
  );
  assert.match(await reach.innerText(), /Except .*, when the cluster was restored/);
});

step('a stopped agent is named, and a running one is not', async () => {
  await page.getByText('The agent on m2 (box2) has stopped').waitFor();
  const machines = visitor.card('Machines that back up');
  assert.match(await machines.getByRole('row', { name: /^m2 \(box2\)/ }).innerText(), /stopped/);
  assert.equal(await page.getByText(/^The agent on /).count(), 1);
  assert.equal(await machines.getByText('stopped').count(), 1);
});

step('each hint of an alarm has its own command', async () => {
  const alarm = page.getByRole('listitem').filter({ hasText: 'is unreadable or damaged' });
  await alarm.waitFor();
  assert.deepEqual(
    (await alarm.locator('p, code:has(span)').allInnerTexts()).map((text) =>
      text.replace(/^(fireweed \w+) .*/s, '$1'),
    ),
    ['Take a new full snapshot:', 'fireweed save', 'See all damage with:', 'fireweed verify'],
  );
  await visitor.audit();
});

step('the command that plans the way back works, and other machines keep their ids', async () => {
  await visitor.link('Keys').click();
  const commands = visitor.card('Go back in time').locator('code:has(span)');
  await commands.first().waitFor();
  const lines = await commands.allTextContents();
  const { stdout } = await promisify(execFile)('sh', ['-c', `${lines[1]} --dry-run`]);
  assert.match(stdout, /not written/);
  assert.doesNotMatch(lines.join('\n'), /--machine-id/);
  await visitor.link('Recovery').click();
  const recover = page.locator('code:has(span)', { hasText: 'node recover' });
  assert.doesNotMatch(await recover.innerText(), /--machine-id/);
});

step("the agent's page advises settings, and no flags", async () => {
  await page.goto(`${address.origin}/#/keys?key=/registry/secrets/shop/db`);
  await page.getByText('ui.show-secrets: on').waitFor();
  await visitor.amend('overview', ({ clusters }) => ({
    clusters: [{ ...clusters[0], readable: false }],
  }));
  await page.reload();
  await page.getByText('encryption.identity-file').waitFor();
  assert.doesNotMatch(await page.locator('main').innerText(), /--identity/);
  await visitor.stopAmending();
});
