import { mayEdit, mayEditAll, mayWrite, rolesHere, session, tenant } from '../../client/http.ts';
import { Pairs, Panel } from '../../ui/panel.tsx';

/** The user's strongest role in the current tenant, and what it may change. */
function roleHere(): [role: string, changes: string] {
  if (session?.account?.operator) return ['operator', 'Everything, in all tenants'];
  if (mayWrite()) return ['writer', 'The data of this tenant, and the rules, silences and dashboards of all teams'];
  if (mayEditAll()) return ['editor', 'The rules, silences and dashboards of all teams'];
  if (mayEdit()) return ['editor', 'The rules, silences and dashboards of your teams, and dashboards without an owner'];
  return ['reader', 'Nothing'];
}

/** Shows users their own role, teams and selectors. */
export function PermissionsPage() {
  const { name, tenants } = session!.account!;
  const [role, changes] = roleHere();
  const restricted = rolesHere().filter(({ selectors }) => selectors);
  const seesAll = restricted.length === 0 || restricted.length < rolesHere().length;
  const here: [string, string][] = [
    [`Role in ${tenant()}`, role],
    ['You see', seesAll ? 'All data of this tenant' : 'The data that one of the selectors below matches'],
    ['You can change', changes],
  ];
  const isAdmitted = tenants === '*' || tenants.includes(tenant());
  return (
    <>
      <Panel title={name}>
        <div class="padded">
          <Pairs pairs={[['Tenants', tenants === '*' ? 'All' : tenants.join(', ')], ...(isAdmitted ? here : [])]} />
        </div>
      </Panel>
      {restricted.map(({ owner, role, selectors }, i) => (
        <Panel key={i} title={owner ? `Team ${owner}` : 'Selectors'} note={role}>
          <pre class="padded">{selectors!.join('\n')}</pre>
        </Panel>
      ))}
    </>
  );
}
