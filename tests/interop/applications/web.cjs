// A shop's front end. Version 1.5.0 fails for the one customer whose account has no address.
const { trace } = require('@opentelemetry/api');
const express = require('express');

const accounts = { acme: { address: { city: 'Bern' } }, globex: { address: { city: 'Graz' } }, initech: {} };

function shippingLabel(account) {
  return process.env.VERSION === '1.5.0' ? account.address.city : account.address?.city;
}

const app = express();
app.get('/ready', (_, response) => response.end());
app.get('/profile', (request, response) => {
  const { customer } = request.query;
  trace.getActiveSpan().setAttribute('customer.id', customer);
  response.json({ label: shippingLabel(accounts[customer]) });
});
app.listen(Number(process.env.PORT), '127.0.0.1');
