// Routes the URL to a page, and holds the shared navigation, colour theme and keyboard shortcuts.
// @ts-nocheck
import {Component, a, button, div, h, header, main, nav, p, render, span} from './dom.js';
import {clusterName, learn, learnCluster, serves, servesSchemas} from './api.js';
import {Actions} from './action.js';
import {problem} from './live.js';
import {keys, Keys} from './keys.js';
import {Login} from './login.js';
import {Outage} from './outage.js';
import {learnRights, may, userName} from './rights.js';
import {address} from './route.js';
import {isLoggedIn, logOut, shareLogin} from './session.js';
import {account} from '../pages/account.js';
import {broker} from '../pages/broker.js';
import {settings} from '../pages/settings.js';
import {cluster} from '../pages/cluster.js';
import {topics} from '../pages/topics.js';
import {topic} from '../pages/topic.js';
import {groups} from '../pages/groups.js';
import {group} from '../pages/group.js';
import {queues} from '../pages/queues.js';
import {queue} from '../pages/queue.js';
import {schemas} from '../pages/schemas.js';
import {transactions} from '../pages/transactions.js';
import {trash} from '../pages/trash.js';
import {access} from '../pages/access.js';
import {clients} from '../pages/clients.js';

// Pressing g and then a page's `key` opens that page. A page `needs` a call, and a `right` to the cluster.
const PAGES = [
  {path: 'cluster', title: 'Cluster', key: 'c', show: id => id ? broker(id) : cluster()},
  {path: 'topics', title: 'Topics', key: 't', show: (name, tab) => name ? topic(name, tab) : topics()},
  {path: 'groups', title: 'Groups', key: 'r', show: name => name ? group(name) : groups(), listed: () => may('DESCRIBE', 'GROUP')},
  {path: 'queues', title: 'Queues', key: 'q', show: name => name ? queue(name) : queues(), listed: () => may('DESCRIBE', 'GROUP')},
  {path: 'schemas', title: 'Schemas', key: 'm', show: schemas, listed: servesSchemas},
  {path: 'transactions', title: 'Transactions', key: 'x', show: transactions, listed: () => may('DESCRIBE', 'TRANSACTIONAL_ID')},
  {path: 'trash', title: 'Trash', key: 'd', show: trash, needs: 'TrashService/ListTrash'},
  {path: 'clients', title: 'Clients', key: 'l', show: clients, right: 'DESCRIBE'},
  {path: 'settings', title: 'Settings', key: 's', show: settings, needs: 'SettingsService/DescribeSettings', right: 'DESCRIBE_CONFIGS'},
  {path: 'access', title: 'Users and rights', key: 'u', show: access, needs: 'AccessService/ListUsers', right: 'DESCRIBE'},
  {path: 'account', title: 'Account', show: account, listed: () => false},
];

const offered = () => PAGES.filter(one => !one.needs || serves(one.needs));

const isAllowed = page => !page.right || may(page.right);

/** A page that is not listed still answers its URL, and says why it is empty. */
const listed = () => offered().filter(one => isAllowed(one) && (one.listed?.() ?? true));

/** The retry interval for a page that was opened while its broker restarts or is busy. */
const RETRY_MILLIS = 3000;

/** Returns the part of the path that identifies the page, without its tab. */
const pageOf = at => at.slice(0, 2).join('/');

function scheme(name) {
  document.documentElement.dataset.scheme = name;
  localStorage.setItem('scheme', name);
  dispatchEvent(new Event('scheme'));
}

const isDark = () => (document.documentElement.dataset.scheme
  || (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light')) === 'dark';

class App extends Component {
  state = {at: address()};

  componentDidMount() {
    addEventListener('hashchange', () => {
      const at = address();
      // Switching tabs within a page keeps the focus and the scroll position.
      if (pageOf(at) !== pageOf(this.state.at)) {
        document.querySelector('main').focus({preventScroll: true});
        scrollTo(0, 0);
        this.refresh(learnRights);
      }
      this.setState({at});
    });
    keys(listed);
    addEventListener('login', event => this.setState({stranger: true, why: event.detail, error: undefined}));
    // Another tab's login may be another user's, so the page starts anew.
    addEventListener('session', () => isLoggedIn() ? this.setState({ready: false, stranger: false, error: undefined}, this.begin) : this.leave());
    this.begin();
  }

  begin = async () => {
    const turn = this.turn = {};
    const error = await learn().then(() => Promise.all([learnRights(), learnCluster()])).then(() => undefined, failure => failure);
    if (turn !== this.turn) {
      return; // The login has changed meanwhile.
    }
    if (!error) {
      shareLogin();
    } else if ([0, 429, 503].includes(error.status) && !this.state.stranger) {
      setTimeout(() => turn === this.turn && this.begin(), RETRY_MILLIS);
    }
    this.setState(error ? {error} : {ready: true, stranger: false, error});
  };

  /** Rights and the cluster's name can change during a visit. After a failure the page keeps the known ones. */
  refresh(...lessons) {
    if (this.state.ready && !this.state.stranger) {
      Promise.allSettled(lessons.map(lesson => lesson())).then(() => this.forceUpdate());
    }
  }

  leave() {
    this.turn = undefined;
    this.setState({stranger: true, why: undefined, error: undefined});
  }

  logOut = () => {
    logOut();
    this.leave();
  };

  content(page, {at, ready, error, stranger, why}) {
    return stranger ? h(Login, {why: error ?? why, done: this.begin})
      : error ? problem(error, this.begin)
        : !ready ? div({class: 'loading', role: 'status'}, 'Loading …')
          : !page ? p('There is no such page. ', a({href: '#/'}, 'To the cluster'))
            : !isAllowed(page) ? div({class: 'notice'}, `This page needs the right to ${page.right} the cluster.`)
              : div({key: pageOf(at)}, page.show(...at.slice(1)));
  }

  header(page, known) {
    return header(
      a({class: 'brand', href: '#/'}, 'Weirlog'),
      known && span({class: 'tag cluster', title: clusterName()}, clusterName()),
      nav({'aria-label': 'Pages'}, known && listed().map(one =>
        a({href: '#/' + one.path, 'aria-current': one === page ? 'page' : undefined}, one.title))),
      known && (userName() ? a({class: 'user', href: '#/account', 'aria-label': `Account of ${userName()}`}, userName())
        : span({class: 'faint user'}, 'no login')),
      known && isLoggedIn() && button({type: 'button', class: 'plain', onClick: this.logOut}, 'Log out'),
      button({type: 'button', class: 'scheme', onClick: () => scheme(isDark() ? 'light' : 'dark')},
        span({'aria-hidden': 'true'}, '◐'), span({class: 'hidden'}, 'Light or dark')));
  }

  render(_, state) {
    const {at} = state;
    const page = offered().find(one => one.path === (at[0] || 'cluster'));
    const known = state.ready && !state.stranger;
    document.title = [...at.slice(1, 2), page?.title, known && clusterName(), 'Weirlog'].filter(Boolean).join(' · ');
    return div({class: 'app'},
      this.header(page, known),
      main({tabIndex: -1}, known && h(Outage, {at}), this.content(page, state)),
      // A dialog may hold a password or a new token, which the next user must not get.
      h(Actions, {key: userName(), suspended: !known, closed: () => this.refresh(learnRights, learnCluster)}), h(Keys));
  }
}

const chosen = localStorage.getItem('scheme');
if (chosen) {
  document.documentElement.dataset.scheme = chosen;
}
render(h(App), document.body);
