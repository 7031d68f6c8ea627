// SPDX-License-Identifier: Apache-2.0
// Users and tokens. Everyone but an admin sees only their own.
import { request, type Schemas } from "../api/routes";
import { newToken, newUser, revoke, userActions } from "../dialogs/access";
import { minute } from "../logic/time";
import { may } from "../state/session";
import { useQuery } from "../state/store";
import { Button, menuColumn } from "../ui/actions";
import { AsRoot, Empty, Loaded, Page, Section, State, Together } from "../ui/parts";
import { Table } from "../ui/Table";

const roleOf = ({ role, groups }: Schemas["Grant"]): string => (groups ? `${role}, only ${groups.join(", ")}` : role);
const tokenName = ({ user, name }: Schemas["Token"]): string => `${user}/${name}`;

export function Users(): JSX.Element {
  const users = useQuery(request(may("user_list") ? "user_list" : "user_whoami"));
  const tokens = useQuery(request("token_list"));
  return (
    <Page title="Users and tokens">
      <Together answers={[users, tokens]}>
        <Section title={may("user_list") ? "Users" : "Your account"} tools={<Button does={newUser} />}>
          <Loaded answer={users}>
            {(some) => (
              <Table
                label="Users"
                rows={[some].flat()}
                id={(user) => user.name}
                columns={[
                  { title: "Name", sort: (user) => user.name, cell: (user) => user.name },
                  { title: "Role", kind: "text", sort: roleOf, cell: roleOf },
                  {
                    title: "Logs in by",
                    minor: true,
                    cell: (user) => (user.login ? `${user.login}${user.totp ? " and one-time code" : ""}` : "link or token only"),
                  },
                  menuColumn((user) => user.name, userActions),
                ]}
              />
            )}
          </Loaded>
          <AsRoot to="get a one-time login link" command="domus web login USER" />
        </Section>
        <Section title="Tokens" tools={<Button does={newToken} />}>
          <Loaded answer={tokens}>
            {(all) => (
              <Table
                label="Tokens"
                rows={all}
                id={tokenName}
                columns={[
                  { title: "Name", sort: tokenName, cell: tokenName },
                  { title: "Role", kind: "text", cell: roleOf },
                  { title: "Expires", minor: true, cell: ({ expires_us }) => (expires_us < Date.now() * 1000 ? <State is="expired" /> : minute(expires_us)) },
                  menuColumn(tokenName, (token) => [revoke(token)]),
                ]}
                empty={
                  <Empty title="No tokens">
                    <p>A token lets a program, or the command line on your own computer, use the API.</p>
                  </Empty>
                }
              />
            )}
          </Loaded>
        </Section>
      </Together>
    </Page>
  );
}
