// Disables the validator: by default, it sends the URL of the document to an external server.
const explorer = SwaggerUIBundle({
  url: 'openapi.json',
  dom_id: '#explorer',
  deepLinking: true,
  docExpansion: 'list',
  tryItOutEnabled: true,
  validatorUrl: null,
  onComplete: () => (document.title = `${explorer.specSelectors.info().get('title')} - API explorer`),
});
